#include "harness/environments/virtual/command/command_requests.hpp"

#include <fmt/format.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/this_coro.hpp>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/pipe.hpp"
#include "harness/environments/virtual/requests.hpp"
#include "harness/environments/virtual/supervisor.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Pace, timers, syncs, loopback, holds, hold_gaps)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CommandEnd, how, status, text, is_undelayed)

namespace virtual_time {
namespace {

void request_start(const TestedCommand& command, Duration time_limit, int bell) {
  require_answer(
      {{"do", "command"}, {"start", command.settings()}, {"limit", time_limit}, {"bell", bell}});
}

CommandEnd request_end() {
  return require_answer({{"do", "command"}}).get<CommandEnd>();
}

}  // namespace

void RequestedCommand::set_pace(const Pace& pace) {
  require_answer({{"do", "command"}, {"pace", pace}});
}

Task<CommandEnd> RequestedCommand::run_command(const TestedCommand& command, Duration time_limit) {
  auto pipe = local::open_pipe();
  if (!pipe) throw EnvironmentLost(pipe.error().message);
  const auto executor = co_await asio::this_coro::executor;
  asio::posix::stream_descriptor bell(executor, pipe->from.release());
  request_start(command, time_limit, pipe->to.get());
  co_await bell.async_wait(asio::posix::stream_descriptor::wait_read, asio::use_awaitable);
  co_return request_end();
}

nlohmann::json answer_about_command(Supervisor& supervisor, const Process& controller,
                                    const nlohmann::json& request) {
  if (request.contains("pace")) {
    supervisor.world.pace = request["pace"];
    return nlohmann::json::object();
  }
  if (!request.contains("start")) return supervisor.command.value().end();
  if (supervisor.command) return {{"error", "a run can have its command only once"}};
  const Result<void> started =
      supervisor.command.emplace(supervisor)
          .start(TestedCommand::of(request["start"]).value(), request.at("limit"),
                 fmt::format("{}/{}.log", kRunDirectory, node_name(0)),
                 [bell = controller.file(request.at("bell"))] { bell->write("!"); });
  if (!started) return {{"error", started.error().message}};
  return nlohmann::json::object();
}

}  // namespace virtual_time
}  // namespace faultline
