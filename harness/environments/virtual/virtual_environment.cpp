#include "harness/environments/virtual/virtual_environment.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/environments/linux/addresses.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/limited_log.hpp"
#include "harness/environments/linux/pipe.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/bell.hpp"
#include "harness/environments/virtual/points/point_requests.hpp"
#include "harness/environments/virtual/requests.hpp"
#include "harness/environments/virtual/stack_launcher.hpp"
#include "harness/environments/virtual/virtual_program.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline::virtual_time {
namespace {

using nlohmann::json;

constexpr const char* kThisProgram = "/proc/self/exe";

// What the controller did before, such as to look for files, differs between machines and users.
Result<bool> begin() {
  const auto begun = ask({{"do", "begin"}});
  if (!begun) return begun.error();
  return begun->at("installed").get<bool>();
}

json pairs_of(const Links& links) {
  json list = json::array();
  for (const auto& [from, to] : links) list.push_back({from, to});
  return list;
}

std::optional<Strike> take_strike() {
  const json answer = require_answer({{"do", "strike"}});
  return answer.contains("strike") ? std::optional(answer["strike"].get<Strike>()) : std::nullopt;
}

}  // namespace

VirtualEnvironment::VirtualEnvironment(int nodes, std::uint64_t seed,
                                       std::shared_ptr<const stack::Stack> stack)
    : nodes_(nodes),
      stack_(std::move(stack)),
      begun_(begin()),
      loop_(1),
      clock_(loop_),
      own_nodes_({loop_, clock_, *this, nodes, seed,
                  [] { return std::vector<std::string>{kThisProgram}; }}) {
  if (stack_) launcher_ = std::make_unique<StackLauncher>(*stack_, *this);
}

VirtualEnvironment::~VirtualEnvironment() = default;

Powers VirtualEnvironment::powers() {
  LaunchingPower* const own = this;
  return {this, this, this, &own_nodes_, launcher_ ? launcher_.get() : own, this, this};
}

Result<void> VirtualEnvironment::prepare(const std::string& directory) {
  if (!begun_) return begun_.error();
  directory_ = directory;
  auto logs = local::NodeLogs::open(directory, nodes_);
  if (!logs) return logs.error();
  logs_ = std::move(*logs);
  return {};
}

void VirtualEnvironment::run(Task<> main) {
  if (!logs_) throw std::logic_error("the virtual environment was not prepared");
  run_loop(loop_, std::move(main));
}

void VirtualEnvironment::cut(const Grudge& links) {
  require_answer({{"do", "cut"}, {"links", pairs_of(links)}});
}

void VirtualEnvironment::lose_next(NodeId from, NodeId to) {
  require_answer({{"do", "messages"}, {"lose", {from, to}}});
}

void VirtualEnvironment::impair(const Links& links, const LinkFault& fault) {
  require_answer({{"do", "impair"}, {"links", pairs_of(links)}, {"fault", describe(fault)}});
}

bool VirtualEnvironment::change(NodeId node, const char* what, const char* noted) {
  const bool changed = require_answer({{"do", what}, {"node", node}}).at("changed");
  if (changed) note(node, noted);
  return changed;
}

bool VirtualEnvironment::kill(NodeId node) {
  const json said = require_answer({{"do", "kill"}, {"node", node}});
  if (!said.at("changed")) return false;
  const std::uint64_t lost = said.at("lost");
  LostWritesMark told{node_name(node), static_cast<std::int64_t>(lost)};
  const auto shown = [&](std::string path) {
    const std::string folder = directory(node) + "/";
    const std::string temporary = temporary_directory(node) + "/";
    if (path.starts_with(temporary)) path.replace(0, temporary.size(), "/tmp/");
    return path.starts_with(folder) ? path.substr(folder.size()) : path;
  };
  std::vector<std::string> files;
  for (const json& one : said.at("changes")) {
    told.changes.push_back({shown(one.at(0)), one.at(1), one.at(2), shown(one.at(3))});
    lost_changes_[node].push_back(told.changes.back());
    if (files.empty() || files.back() != told.changes.back().file) {
      files.push_back(told.changes.back().file);
    }
  }
  const std::string what = lost == 0 ? "nothing is lost" : told.text();
  note(node, LogNote::killed(said.at("power failed") ? ", and its power failed: " + what : ""));
  if (lost > 0) lost_[node] += lost;
  std::vector<std::string>& known = lost_files_[node];
  std::erase_if(known, [&](const auto& file) { return std::ranges::count(files, file) > 0; });
  known.insert(known.begin(), files.begin(), files.end());
  return true;
}

bool VirtualEnvironment::terminate(NodeId node) {
  const json said = require_answer({{"do", "terminate"}, {"node", node}});
  if (said.at("changed")) note(node, "sent " + said.at("signal").get<std::string>());
  return said.at("changed");
}

std::optional<Duration> VirtualEnvironment::grace_period(NodeId node) const {
  if (!stack_) return std::nullopt;
  return stack_->find(node)->service.stop_grace_period;
}

bool VirtualEnvironment::has_terminated(NodeId node) {
  return require_answer({{"do", "terminated"}, {"node", node}}).at("terminated");
}

void VirtualEnvironment::finish_termination(NodeId node) {
  const bool is_forced = !has_terminated(node);
  require_answer({{"do", "finish-termination"}, {"node", node}});
  if (death(node).empty()) note(node, LogNote::shut_down(is_forced ? " by SIGKILL" : ""));
}

std::vector<std::string> VirtualEnvironment::files_with_lost_writes(NodeId node) const {
  const auto found = lost_files_.find(node);
  return found == lost_files_.end() ? std::vector<std::string>() : found->second;
}

Result<bool> VirtualEnvironment::start_program(NodeId node, const std::vector<std::string>& argv) {
  return start_with_streams(node, [&](local::NodeStreams streams) -> Result<bool> {
    json request{{"do", "launch"}, {"node", node}, {"argv", argv}, {"log", logs_->path(node)}};
    if (streams.input >= 0) request["streams"] = {streams.input, streams.output};
    const auto launched = ask(request);
    if (!launched) return launched.error();
    return launched->at("changed").get<bool>();
  });
}

bool VirtualEnvironment::start(NodeId node) {
  const auto known = launched_.find(node);
  if (known == launched_.end()) return false;
  const auto launched = start_program(node, known->second);
  // A launch that fails is our failure: the system must not be blamed for a node that stays down.
  if (!launched) {
    throw EnvironmentLost(fmt::format("{}: {}", node_name(node), launched.error().message));
  }
  if (!*launched) return false;
  note(node, LogNote::started());
  deaths_.erase(node);  // so that the same end is noted again
  return true;
}

void VirtualEnvironment::set_rate(NodeId node, int permille) {
  require_answer({{"do", "skew"}, {"node", node}, {"permille", permille}});
}

void VirtualEnvironment::step(NodeId node, Duration by) {
  require_answer({{"do", "step"}, {"node", node}, {"by", by}});
}

Duration VirtualEnvironment::ahead(NodeId node) {
  return require_answer({{"do", "ahead"}, {"node", node}}).at("ahead");
}

void VirtualEnvironment::slow_down_disk(NodeId node, Duration longest_sync) {
  require_answer({{"do", "slow-disk"}, {"node", node}, {"sync", longest_sync}});
  note(node, longest_sync == 0 ? "its disk is fast again" : "its disk is slow");
}

void VirtualEnvironment::impair(NodeId node, DiskFault fault) {
  require_answer({{"do", "disk"}, {"node", node}, {"fault", name_of(fault)}});
  note(node, fault == DiskFault::none ? "its disk is well again"
                                      : fmt::format("its disk fails: {}", name_of(fault)));
}

void VirtualEnvironment::start_corruption(NodeId node, DiskDamage damage) {
  require_answer({{"do", "corrupt"}, {"node", node}, {"damage", name_of(damage)}});
  damaged_.insert(node);
  note(node, fmt::format("its disk returns wrong data: {}", name_of(damage)));
}

std::uint64_t VirtualEnvironment::stop_corruption(NodeId node) {
  const std::uint64_t reads = require_answer({{"do", "repair"}, {"node", node}}).at("reads");
  note(node, fmt::format("its disk returns the right data again; damaged reads: {}", reads));
  return reads;
}

bool VirtualEnvironment::has_synced_file(NodeId node) {
  return require_answer({{"do", "damage"}, {"node", node}, {"how", ""}}).at("found");
}

void VirtualEnvironment::damage_file(NodeId node, FileDamage damage) {
  const json said = require_answer({{"do", "damage"}, {"node", node}, {"how", name_of(damage)}});
  damaged_.insert(node);
  if (said.at("found")) note(node, "its file " + said.at("done").get<std::string>());
}

void VirtualEnvironment::wipe(NodeId node) {
  require_answer({{"do", "wipe"}, {"node", node}});
  damaged_.insert(node);
  note(node, "its disk is as it was before its first start");
}

void VirtualEnvironment::interrupt_threads(bool are_interrupted) {
  require_answer({{"do", "interrupt"}, {"on", are_interrupted}});
}

std::int64_t VirtualEnvironment::count_syscalls() const {
  return static_cast<std::int64_t>(count_stops());
}

CheckpointPower::Crossing VirtualEnvironment::offer_checkpoint() {
  const json said = require_answer({{"do", "offer"}});
  return {said.at("other"), said.at("next")};
}

bool VirtualEnvironment::wake_at_next_count(const std::function<void()>& wake) {
  if (!message_bell_) message_bell_ = std::make_unique<Bell>(loop_);
  const bool rings = ring_at_next_count(message_bell_->descriptor());
  if (rings) message_bell_->listen(wake);
  return rings;
}

void VirtualEnvironment::reseed(std::uint64_t seed) {
  require_answer({{"do", "reseed"}, {"seed", seed}});
}

std::vector<PointCount> VirtualEnvironment::points() {
  const std::size_t room = PointTable::kMaxPoints * (256 + 32 * static_cast<std::size_t>(nodes_));
  return require<EnvironmentLost>(ask({{"do", "points"}}, room)).at("points");
}

std::vector<PointVisit> VirtualEnvironment::take_visits() {
  const std::size_t room = PointTable::kMaxPoints * 768 * static_cast<std::size_t>(nodes_) +
                           (PointTable::kMaxBetween + PointTable::kMaxPoints) * 256;
  return require<EnvironmentLost>(ask({{"do", "points"}, {"visits", true}}, room)).at("points");
}

void VirtualEnvironment::survey_places() {
  require_answer({{"do", "holds"}, {"survey", true}});
}

// The supervisor writes to a pipe when the trap snaps, which wakes us at that very instant.
Task<std::optional<Strike>> VirtualEnvironment::await_trap(Trap trap, Time deadline) {
  auto pipe = local::open_pipe();
  if (!pipe) throw EnvironmentLost(pipe.error().message);
  const auto bell = std::make_shared<asio::posix::stream_descriptor>(loop_, pipe->from.release());
  require_answer({{"do", "trap"}, {"trap", trap}, {"bell", pipe->to.get()}});
  cancel_trap_ = [weak = std::weak_ptr(bell)] {
    if (const auto waiting = weak.lock()) waiting->cancel();
  };
  clock_.call_at(deadline, cancel_trap_);
  boost::system::error_code is_cancelled;
  co_await bell->async_wait(asio::posix::stream_descriptor::wait_read,
                            asio::redirect_error(asio::use_awaitable, is_cancelled));
  co_return take_strike();
}

bool VirtualEnvironment::kill_processes(NodeId node) {
  const bool changed = require_answer({{"do", "kill-processes"}, {"node", node}}).at("changed");
  if (changed) note(node, LogNote::killed(""));
  return changed;
}

Result<void> VirtualEnvironment::launch(NodeId node, std::vector<std::string> argv) {
  note(node, LogNote::starting(" " + unwrapped_text(argv)));
  const auto launched = start_program(node, argv);
  if (!launched) {
    return Error{
        fmt::format("{} cannot be started: {}", node_name(node), launched.error().message)};
  }
  launched_[node] = std::move(argv);
  return {};
}

std::string VirtualEnvironment::death(NodeId node) {
  const std::uint64_t ended = count_ended_processes();
  if (alive_[node] == ended) return "";
  const auto answer = require_answer({{"do", "death"}, {"node", node}});
  std::string how = answer.at("how");
  if (how.empty()) alive_[node] = ended;
  if (!how.empty() && deaths_[node] != how) {
    const Time at = answer.at("at");
    const bool is_exact = at != kNever;
    const std::string stack = answer.at("stack");
    if (is_exact && !stack.empty()) logs_->note(node, {at, LogNote::crashed_in(stack), true});
    logs_->note(node, {is_exact ? at : clock_.now(), LogNote::ended(how), is_exact});
  }
  deaths_[node] = how;
  return how;
}

std::string VirtualEnvironment::address(NodeId node) const {
  return stack_ ? stack::address_text(stack_->find(node) != nullptr ? stack_->find(node)->address
                                                                    : stack_->clients_address)
                : local::address_of(node);
}

std::string VirtualEnvironment::directory(NodeId node) const {
  return local::node_directory(node);
}

Result<int> VirtualEnvironment::open_socket() {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return local::system_failure("a socket cannot be made");
  return socket;
}

Result<std::unique_ptr<RunningProgram>> VirtualEnvironment::start_beside(const ProgramStart& start,
                                                                         bool logs_output) {
  auto input = local::open_pipe();
  auto output = local::open_pipe();
  if (!input) return input.error();
  if (!output) return output.error();
  local::unblock(input->to);
  local::unblock(output->from);
  std::string path;
  std::optional<local::LimitedLog> log;
  if (!start.log.empty()) {
    path = fmt::format("{}/{}", directory_, start.log);
    auto opened = local::LimitedLog::open(path);
    if (!opened) return opened.error();
    log = std::move(*opened);
  }
  const auto started = ask({{"do", "start"},
                            {"host", start.host},
                            {"argv", start.argv},
                            {"environment", start.environment},
                            {"log", path},
                            {"label", start.label},
                            {"logs output", logs_output},
                            {"input", input->from.get()},
                            {"output", output->to.get()}});
  if (!started) return started.error();
  return std::make_unique<VirtualProgram>(
      VirtualProgram::Place{started->at("program").get<int>(), std::move(input->to),
                            std::move(output->from), std::move(log), start.label, clock_});
}

}  // namespace faultline::virtual_time
