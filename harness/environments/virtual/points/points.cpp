#include "harness/environments/virtual/points/points.hpp"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <iterator>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/points/point_names.hpp"

namespace faultline::virtual_time {

namespace {

// Tells a call from others on the same file by its callers, or else by the call before it there.
// It makes no difference whether a file was made or emptied, nor what had its name before.
std::string context_of(const Thread& thread, PointCall call, const std::string& file,
                       std::map<std::string, PointCall>& last_calls) {
  if (const std::string callers = callers_of(thread); !callers.empty()) return "@" + callers;
  const auto [last, is_first] = last_calls.try_emplace(file, call);
  const PointCall before = std::exchange(last->second, call);
  if (is_first || before == PointCall::rename || before == PointCall::unlink) return "first";
  if (before == PointCall::create || before == PointCall::truncate) return "fresh";
  return fmt::format("after {}", name_of(before));
}

std::string point_by_shape(const Transmission& transmission) {
  const bool is_of_client = transmission.other == kClients;
  std::string point =
      fmt::format("{} {}", name_of(transmission.call), is_of_client ? "client" : "node");
  if (transmission.call != PointCall::send || is_of_client) return point;
  return fmt::format("{}{} {}", point, transmission.is_reply ? " reply" : "",
                     shape_of(transmission.bytes));
}

}  // namespace

// A message of a known kind has two names. Stored tests may have either.
std::optional<Strike> Points::reach_transmission(PointTable& table, const Transmission& one) const {
  std::string name = point_by_shape(one);
  if (nodes_.at(one.host).is_starting && one.call != PointCall::send)
    name += fmt::format(" {}", kStarting);
  const bool has_kind = !one.kind.empty();
  std::string other_name = has_kind ? "send node " + one.kind : "";
  if (has_kind && names_kinds_) std::swap(name, other_name);
  return table.reach(one.host, name, supervisor_.run_time(), nullptr, other_name);
}

void Points::launched(NodeId node, const Process& program) {
  const bool is_first_life = !nodes_.contains(node);
  nodes_[node] = {.program = &program, .is_first_life = is_first_life};
}

void Points::note_running(const Process& process) {
  end_preview();  // The previous thread may have died without a stop.
  running_ = &process;
}

// Returns null if the thread does not belong to the present life of a node.
const Points::Loaded* Points::loaded_by(const Thread& thread) {
  const Process& process = *thread.process;
  const Node& node = nodes_.at(process.host->node);
  if (node.program != process.program) return nullptr;
  const auto [entry, is_new] = loaded_.try_emplace(process.loaded);
  Loaded& loaded = entry->second;
  if (is_new) {
    std::error_code ignored;
    loaded = {
        std::filesystem::read_symlink(fmt::format("/proc/{}/exe", thread.tracee.tid()), ignored),
        supervisor_.run_time(), executing_[&process]};
  }
  const long call = thread.tracee.call();
  if (call == SYS_execve || call == SYS_execveat) executing_[&process] = &loaded;
  if (call == SYS_listen) {
    servers_.insert(loaded.executable);
    // Earlier programs have only prepared the first start, as `initdb` does.
    if (node.is_first_life && node.is_starting)
      table_.disown_visits(process.host->node, loaded.first_call);
  }
  return &loaded;
}

// A script that starts a server seldom checks its calls, and is not what is tested. So the servers
// are the programs that have listened on a socket in some life, if there are any.
bool Points::is_server(const Loaded& loaded) const {
  return servers_.empty() || servers_.contains(loaded.executable);
}

// The server itself has points, and so have the programs that it starts, such as `mv`.
bool Points::has_points(const Loaded* loaded) const {
  return loaded != nullptr && (is_server(*loaded) || has_points(loaded->before));
}

std::optional<Strike> Points::reach(NodeId node, std::string point,
                                    const PointTable::NeedsSpace& needs_space) {
  if (nodes_[node].is_starting) point += fmt::format(" {}", kStarting);
  return table_.reach(node, point, supervisor_.run_time(), needs_space);
}

Reply Points::answer_call(Thread& thread) {
  if (held_.contains(&thread)) {
    if (thread.woken == Woken::by_signal) {  // A call on a file is not interrupted.
      supervisor_.processes.scheduler.sleep(thread, thread.deadline);
      return Reply::waits();
    }
    held_.erase(&thread);
    thread.woken = Woken::not_yet;
  } else if (thread.woken == Woken::not_yet && nodes_.contains(thread.process->host->node)) {
    const Loaded* const loaded = loaded_by(thread);
    const std::optional<FileCall> call = file_call_of(thread);
    if (call && call->obstacle == nullptr && has_points(loaded))
      return begin_call(thread, *call, *loaded);
    // A command beside the node, such as a client, may keep files of its own elsewhere.
    if (call && call->call != PointCall::open && (loaded != nullptr || call->obstacle == nullptr))
      leave_out(thread.process->host->node, *call);
  }
  return go_on(thread);
}

void Points::leave_out(NodeId node, const FileCall& call) {
  std::string name = fmt::format("{} {}", name_of(call.call), without_numbers(call.path));
  if (call.context != nullptr) name += fmt::format(" {}", call.context);
  table_.leave_out(node, name, call.obstacle != nullptr ? call.obstacle : kOfOtherProgram);
}

Reply Points::go_on(Thread& thread) {
  calling_ = &thread;
  Reply reply = answer(supervisor_, thread);
  calling_ = nullptr;
  if (finishing_ != &thread || reply.kind() == Reply::Kind::waits) return reply;
  if (reply.kind() == Reply::Kind::kernel) reply = thread.tracee.carry_out();
  finishing_ = nullptr;
  thread.yields = true;
  ring_();
  return reply;
}

Reply Points::begin_call(Thread& thread, const FileCall& call, const Loaded& loaded) {
  const NodeId id = thread.process->host->node;
  Node& node = nodes_[id];
  const bool is_full = supervisor_.run_time() < node.full_until && call.path == node.full_file;
  const auto takes_space = [&] { return needs_space(supervisor_, thread); };
  if (is_full && call.call == PointCall::write && takes_space()) return -ENOSPC;

  const std::string file = without_numbers(call.path);
  std::string context;
  if (!is_server(loaded)) {
    context = "by " + without_numbers(std::filesystem::path(loaded.executable).filename().string());
  } else if (call.context != nullptr) {
    context = call.context;
  } else {
    context = context_of(thread, call.call, file, node.last_calls);
  }
  std::optional<Strike> strike =
      reach(id, fmt::format("{} {} {}", name_of(call.call), file, context), takes_space);
  return strike ? inject(thread, call, std::move(*strike)) : go_on(thread);
}

Reply Points::inject(Thread& thread, const FileCall& call, Strike strike) {
  constexpr Duration kRetries = 10 * kMillisecond;
  const Effect effect = strike.fault.effect;
  strike.stack = supervisor_.code.call_stack(thread, true);
  if (strike.fault.is_after) {
    strike_ = std::move(strike);
    finishing_ = &thread;
    return go_on(thread);
  }
  if (!is_disk_error(effect)) {
    held_.insert(&thread);
    if (effect == Effect::delay) {
      supervisor_.processes.scheduler.sleep(thread, own_now(supervisor_, thread) + strike.delay);
    } else {  // The thread yields, so that the controller runs first.
      supervisor_.processes.scheduler.sleep(thread, kNever);
      supervisor_.processes.scheduler.wake(thread, Woken::by_event);
    }
    snap(std::move(strike));
    return Reply::waits();
  }
  std::optional<Reply> reply;
  if (effect == Effect::short_write) reply = write_half(supervisor_, thread);
  if (effect == Effect::short_write && !reply) strike.fault.effect = Effect::eio;
  if (effect == Effect::enospc) {
    Node& node = nodes_[thread.process->host->node];
    node.full_file = call.path;
    node.full_until = supervisor_.run_time() + kRetries;
  }
  snap(std::move(strike));
  return reply ? *reply : fail_call(supervisor_, thread, effect == Effect::enospc ? ENOSPC : EIO);
}

// Most sends are answered inside the program, and are seen only at its next stop. It has done
// nothing else by then that others could notice, so it is enough to drop its later messages.
Fate Points::fate_of(const Transmission& transmission) {
  const NodeId node = transmission.host;
  if (!nodes_.contains(node) || nodes_[node].program != running_->program) return {};
  if (silenced_ == node) return {Fate::Kind::dropped};
  if (transmission.call == PointCall::send) nodes_[node].is_starting = false;
  std::optional<Strike> strike = reach_transmission(table_, transmission);
  if (!strike) return {};
  if (calling_ != nullptr) strike->stack = supervisor_.code.call_stack(*calling_, true);
  const PointFault fault = strike->fault;
  Fate fate{.delay = strike->delay, .has_returned = calling_ == nullptr};
  if (fault.effect == Effect::reset) fate.kind = Fate::Kind::reset;
  if (fault == PointFault{Effect::isolate, true}) fate.kind = Fate::Kind::passes_cuts;
  if (fault.effect == Effect::kill || fault.effect == Effect::power) {
    silenced_ = node;
    if (!fault.is_after) fate.kind = Fate::Kind::dropped;
  }
  snap(std::move(*strike));
  return fate;
}

// Interruptions count a thread's instructions, to which a preview would add.
void Points::begin_preview(const Process& process) {
  const NodeId node = process.host->node;
  if (std::ranges::count(awaited_resets_, node) == 0 || !nodes_.contains(node) ||
      nodes_[node].program != process.program) {
    return;
  }
  if (process.may_ask && !supervisor_.processes.interrupts_threads) {
    preview_.begin(process, supervisor_.loading.pages.answers());
  }
}

bool Points::lets_send_pass(Thread& thread) {
  const auto will_fail = [this](const std::vector<Transmission>& sends) {
    PointTable copy = table_;
    std::optional<Strike> strike;
    for (const Transmission& send : sends) strike = reach_transmission(copy, send);
    return strike && strike->fault.effect == Effect::reset;
  };
  return preview_.lets_pass(thread, supervisor_.loading.pages.answers(), will_fail);
}

void Points::end_preview() {
  preview_.end(supervisor_.loading.pages.answers());
}

PlacePoints& Points::places() {
  if (!supervisor_.holds) supervisor_.holds.emplace(supervisor_);
  return supervisor_.holds->place_points();
}

Duration Points::reach_place(const Thread& thread, const Place& place) {
  std::optional<Strike> strike =
      table_.reach(thread.process->host->node, point_at_place(place.name), supervisor_.run_time());
  if (!strike) return 0;
  strike->stack = supervisor_.code.call_stack(thread, place.is_after);
  const Duration length = std::max(strike->delay, Hold::kMinLength);
  snap(std::move(*strike));
  return length;
}

bool Points::is_starting(NodeId node) const {
  return !nodes_.contains(node) || nodes_.at(node).is_starting;
}

std::vector<PointVisit> Points::take_visits() {
  std::vector<PointVisit> visits = table_.take_visits();
  if (supervisor_.holds) std::ranges::move(places().take_visits(), std::back_inserter(visits));
  return visits;
}

void Points::end_hold(const Thread& thread, const Hold& hold) {
  const std::string point(hold.length >= kLongHold ? kLongHoldPoint : kShortHoldPoint);
  if (std::optional<Strike> strike =
          table_.reach(thread.process->host->node, point, supervisor_.run_time())) {
    strike->stack = hold.stack;
    snap(std::move(*strike));
  }
}

void Points::snap(Strike strike) {
  strike_ = std::move(strike);
  ring_();
}

void Points::set_trap(Trap trap, std::function<void()> ring) {
  const bool awaits_hold = trap.snares.size() == 1 && trap.snares.front().pattern == kLongHoldPoint;
  awaited_holds_ = awaits_hold ? trap.nodes : std::vector<NodeId>();
  const bool awaits_reset = std::ranges::any_of(
      trap.snares, [](const Trap::Snare& snare) { return snare.fault.effect == Effect::reset; });
  awaited_resets_ = awaits_reset ? trap.nodes : std::vector<NodeId>();
  if (trap.snares.size() == 1 && !place_of(trap.snares.front().pattern).empty())
    places().await(std::string(place_of(trap.snares.front().pattern)));
  table_.set_trap(std::move(trap));
  ring_ = std::move(ring);
}

std::optional<Strike> Points::take_strike() {
  awaited_holds_.clear();
  awaited_resets_.clear();
  if (supervisor_.holds) places().await("");
  table_.remove_trap();
  silenced_.reset();
  if (std::exchange(finishing_, nullptr) != nullptr) strike_.reset();  // Its call is not over.
  return std::exchange(strike_, std::nullopt);
}

}  // namespace faultline::virtual_time
