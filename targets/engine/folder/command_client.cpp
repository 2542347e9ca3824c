#include "targets/engine/folder/command_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "harness/core/image_power.hpp"
#include "harness/core/test_commands.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/run_command.hpp"
#include "targets/engine/folder/line_client.hpp"

namespace faultline::folder {
namespace {

using CommandRole = test_commands::Role;

// Both streams go to the log. The trial of `doctor` has no faults, and no program that stops them.
constexpr const char* kRunCommand =
    R"([ ! -x "$1" ] || export ANTITHESIS_STOP_FAULTS="$1"; exec "$0" >&2)";

class CommandClient final : public Client {
 public:
  CommandClient(Environment& environment, NodeId node, Process process,
                std::shared_ptr<CommandRuns> runs)
      : environment_(environment), node_(node), process_(process), runs_(std::move(runs)) {}

  Task<Op> invoke(Op op) override {
    if (op.f == test_commands::kNodesReady) {
      const std::string why = co_await runs_->why_not_ready();
      const ServicePower* const services = service_power(environment_);
      if (!runs_->has_commands && services != nullptr && !services->lost_helper().empty())
        op.value = services->lost_helper();
      co_return completion(op, why.empty() ? OpType::ok : OpType::fail, Symbol::of(why));
    }
    const std::optional<CommandRole> role = test_commands::role_of(op.f.name());
    if (!role || op.f.name().find('/') != std::string::npos) {
      co_return completion(op, OpType::fail, Symbol::of("unsupported"));
    }
    if (role == CommandRole::finally && runs_->has_stopped_driver) {
      co_return completion(op, OpType::fail, test_commands::kSkipped);
    }
    Op done = co_await run(std::move(op), *role);
    co_return done;
  }

 private:
  Task<Op> run(Op op, CommandRole role) {
    constexpr Duration kLongestPause = 50 * kMillisecond;
    Clock& clock = environment_.clock();
    const Time begin = clock.now();
    const bool is_under_faults = test_commands::is_driver(role) || role == CommandRole::anytime;
    const Duration timeout =
        is_under_faults ? std::max(runs_->end - begin, runs_->least) : runs_->patience;
    CommandStreams streams;
    streams.longest_pause = kLongestPause;
    ProgramStart start = start_of(op.f.name(), timeout);
    ServicePower* const services = service_power(environment_);
    ProgramPower& programs =
        services != nullptr ? services->test_commands() : *environment_.powers().programs;
    const Result<Finished> finished =
        co_await run_command(programs, clock, std::move(start), timeout, std::move(streams));
    if (finished) co_return outcome(op, *finished);
    op.value = {};
    if (clock.now() < begin + timeout) {
      co_return completion(op, OpType::info, Symbol::of(finished.error().message));
    }
    if (!is_under_faults) {
      const std::string why = fmt::format("not finished after {} s", to_seconds(timeout));
      co_return completion(op, OpType::info, Symbol::of(why));
    }
    if (role != CommandRole::anytime) runs_->has_stopped_driver = true;
    op.value = test_commands::kStopped;
    co_return completion(op, OpType::ok);
  }

  ProgramStart start_of(const std::string& name, Duration timeout) const {
    ProgramStart start;
    const std::string directory = environment_.powers().launching->directory(kClients);
    const std::string stop_faults = directory + "/" + test_commands::kStopFaults;
    start.argv = {runs_->folder + "/" + name};
    start.environment = client_variables(environment_, node_, process_, runs_->workload, timeout);
    if (service_power(environment_) == nullptr) {
      start.argv = {"sh", "-c", kRunCommand, start.argv.front(), stop_faults};
    } else if (std::filesystem::exists(stop_faults)) {
      start.environment.emplace_back("ANTITHESIS_STOP_FAULTS", stop_faults);
    }
    start.environment.push_back(assertion_file_of_client(directory, process_, runs_->starts++));
    start.log = "clients.log";
    start.label = fmt::format("{} {}", process_, name);
    return start;
  }

  static Op outcome(Op op, const Finished& finished) {
    constexpr std::size_t kMostShown = 200;
    op.value = finished.status;
    if (finished.status == 0) return completion(op, OpType::ok);
    std::string error = describe_exit_status(finished.status);
    const std::string& said = finished.errors;
    if (!said.empty()) error += ": " + said.substr(said.rfind('\n') + 1, kMostShown);
    return completion(op, OpType::info, Symbol::of(error));
  }

  Environment& environment_;
  const NodeId node_;
  const Process process_;
  const std::shared_ptr<CommandRuns> runs_;
};

}  // namespace

std::unique_ptr<Client> make_command_client(Environment& environment, NodeId node, Process process,
                                            std::shared_ptr<CommandRuns> runs) {
  return std::make_unique<CommandClient>(environment, node, process, std::move(runs));
}

}  // namespace faultline::folder
