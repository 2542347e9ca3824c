#include "harness/environments/virtual/supervisor.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <fstream>
#include <optional>
#include <stdexcept>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint32_t kSlice = 16;  // so many system calls, on average, are a thread's turn
constexpr std::int64_t kUnlimited = 1 << 20;
constexpr Duration kStop = kMicrosecond;  // what a system call costs a program

// Programs seed their timeouts from the uptime, so no two nodes should have the same one.
HostClock draw_clock(Rng rng) {
  constexpr Duration kDay = kSecond * 24 * 3600;
  return HostClock::with_uptime(kMinUptime + rng.between(0, kDay / kMicrosecond) * kMicrosecond);
}

// Returns whether the call with which the thread goes on may write to a log.
bool writes_to_kernel(const Thread& thread) {
  const long call = thread.tracee.call();
  return (call == SYS_write || call == SYS_writev) &&
         thread.process->file(static_cast<int>(thread.tracee.argument(0))) == nullptr;
}

// The controller writes its notes into the logs of all hosts.
void note_logs(LogTimes& times, const Process& writer, Time at) {
  writer.is_timeless ? times.look_at_all(at) : times.look_at(writer.host->node, at);
}

}  // namespace

Supervisor::Supervisor(const WorldOptions& options)
    : loading(options),
      world(loading.pages.world(), Rng(options.seed)),
      network(options, world),
      files(options, world),
      processes(options, world, loading.pages.answers()),
      watchdog(*this, options.history),
      directory_(options.directory),
      stops_after_(options.stop_at),
      chance_(Rng(options.seed).split("world")) {
  for (NodeId node = kClients; node < options.nodes; ++node) {
    const std::size_t index = hosts_.size();
    const stack::ServiceHost* const service =
        options.stack != nullptr ? options.stack->find(node) : nullptr;
    hosts_.push_back({.node = node,
                      .index = index,
                      .clock = &loading.pages.host(index),
                      .name = service != nullptr ? service->hostname() : node_name(node)});
    if (node != kClients)
      loading.pages.host(index) = draw_clock(chance_.split("uptime").split(index));
  }
  if (!options.trace.empty()) {
    auto made = sim::Trace::create(options.trace, run_clock_, options.nodes);
    if (!made) throw std::runtime_error(made.error().message);
    debugging.trace = std::move(*made);
    network.exchange.trace = debugging.trace.get();
  }
  if (options.has_points) {
    points = std::make_unique<Points>(*this, options.names_kinds);
    network.exchange.inject = [this](const Transmission& one) { return points->fate_of(one); };
  }
  files.times.on_change = [this](ino_t number) {
    loading.pages.answers().shortcuts.slot_of(number) = {};
  };
  if (!options.calls.empty()) debugging.calls.open(options.calls);
  watchdog.start();
}

Supervisor::~Supervisor() {
  end_all([](const Process& /*process*/) { return true; });
}

Result<void> Supervisor::run(Process& process, std::function<Wish()> ask) {
  constexpr std::uint64_t kReconsiderInterval = 4096;  // in turns
  ask_ = std::move(ask);
  bool is_stopping = false;
  for (std::uint64_t turn = 1; !process.ended; ++turn) {
    if (is_to_halt()) {
      halt(process);
      break;
    }
    if (wish_ == Wish::stop && !std::exchange(is_stopping, true)) {
      // The controller gets the signal in its next turn. An extra turn would change the run.
      ::kill(process.number, SIGTERM);
      if (!process.is_timeless) signalled(process, SIGTERM);
    }
    if (turn % kReconsiderInterval == 0) processor_.reconsider();
    stop_if_due(world.now());
    run_due();
    if (process.ended) break;
    if (holds) holds->switches().choose();
    if (Thread* const thread = processes.scheduler.next()) {
      run(*thread);
      watchdog.check();
      continue;
    }
    const bool is_pending =
        world.next_event() != kNever || (holds && holds->switches().holds_any());
    if (command && !is_pending && command->note_standstill()) continue;
    if (!world.skip_to_next())
      return Error{"every program waits, and nothing is left that could wake one"};
    watchdog.note_idle();
    if (work) work->note_idle();
  }
  return {};
}

void Supervisor::stop_if_due(Time now) {
  if (now < stop_at_) return;
  stop_at_ = kNever;
  debugging.stopped();
}

// A stop at the last of these moments shows a process just before it ends.
void Supervisor::note_running(Process& process, Duration ahead) {
  if (process.is_timeless) return;
  process.last_ran = run_time() + ahead;
  stop_if_due(world.now() + ahead);
}

// The controller's state is consistent only while it waits for events.
void Supervisor::halt(Process& controller) {
  is_halted_ = true;
  if (!controller.is_timeless || controller.threads.empty()) return;
  Thread& thread = *controller.threads.front();
  const long call = thread.tracee.call();
  if (!thread.in_call || (call != SYS_epoll_wait && call != SYS_epoll_pwait)) return;
  KnownAnswers& answers = loading.pages.answers();
  answers.request_count = answers.is_asked = 0;  // A thread may have been ended in its turn.
  signal(controller, SIGUSR1);
  const World::Standstill standstill(world, world.now());
  thread.yields = false;
  run(thread);
}

// Who is timeless sees each thing at its own time, however long another's call took.
void Supervisor::run_due() {
  if (onlooker != nullptr) onlooker->end_stretch();
  for (const auto& weak : files.watchers) {
    if (const auto file = weak.lock()) file->look();
  }
  // A program may have just woken the controller. Quiet timers then go first, or the controller
  // would run at their earlier time, and a run with such a timer would differ from one without.
  if (processes.scheduler.has_timeless()) world.run_quiet_due();
  for (;;) {
    const std::optional<Time> happened = world.run_next_due();
    Thread* thread = processes.scheduler.next_timeless();
    if (thread == nullptr && !happened) return;
    if (thread == nullptr) continue;
    const World::Standstill standstill(world, happened.value_or(world.now()));
    for (; thread != nullptr; thread = processes.scheduler.next_timeless()) run(*thread);
  }
}

bool Supervisor::prepare(Thread& thread, std::int64_t calls_left) {
  KnownAnswers& answers = loading.pages.answers();
  const bool is_timeless = thread.process->is_timeless;
  spinning.prepare(thread);
  if (holds) holds->prepare(thread);
  thread.is_new = false;
  if (std::exchange(thread.processor, processor_.number()) != processor_.number()) {
    processor_.hold(thread.tracee.tid());
  }
  answers.next_event = is_timeless ? kNever : world.next_event();
  answers.may_ask = thread.process->may_ask ? 1 : 0;
  answers.timer = thread.process->own_timer;
  answers.calls_left = calls_left;
  answers.cost = is_timeless ? 0 : kStop;
  if (onlooker != nullptr && !thread.is_held) onlooker->begin_stretch(thread);
  allow_shortcuts(thread);
  return !thread.is_held;
}

// Until it waits or ends, or it is another's turn.
void Supervisor::run(Thread& thread) {
  KnownAnswers& answers = loading.pages.answers();
  const bool is_timeless = thread.process->is_timeless;
  std::int64_t calls_left =
      is_timeless ? kUnlimited
                  : 1 + static_cast<std::int64_t>(world.chance().below(std::uint64_t{2} * kSlice));
  if (thread.polling.rests) calls_left = 1;
  std::uint64_t steps_left = draw_steps(thread);
  for (;;) {
    answers.begin(thread.process->index, thread.process->memory,
                  is_timeless || thread.process == processes.all.front().get());
    if (points) points->note_running(*thread.process);
    if (thread.in_call && !finish_call(thread)) return;
    if (std::exchange(thread.yields, false)) return spinning.give_way(thread);
    if (!is_timeless && !thread.is_compiler && processes.scheduler.has_compiler()) {
      return processes.scheduler.add(thread);
    }
    if (!prepare(thread, calls_left)) return world.advance(kStop);
    const Time begun = world.now();
    const Time begun_in_run = run_time();
    note_running(*thread.process, 0);
    if (points) points->begin_preview(*thread.process);
    if (const std::uint64_t steps = std::exchange(steps_left, 0); steps == 0) {
      resume(thread);
    } else if (go_steps(thread, steps)) {
      return processes.scheduler.add(thread);
    }
    if (thread.tracee.call() == SYS_exit_group) return end(*thread.process);
    const long call = thread.tracee.call();
    if ((call == SYS_execve || call == SYS_execveat) && thread.process->threads.size() > 1) {
      end_others(thread);
    }
    const bool may_log = writes_to_kernel(thread);
    const bool has_stopped = run_to_stop(thread);
    if (may_log) note_logs(debugging.log_times, *thread.process, begun_in_run);
    if (!has_stopped) return;
    if (thread.process->is_timeless) continue;
    const auto calls =
        static_cast<std::uint64_t>(1 + calls_left - std::max<std::int64_t>(answers.calls_left, 1));
    thread.process->program->load.calls += calls;
    calls_left = answers.calls_left - 1;
    world.advance(kStop + (work ? work->charge(calls) : 0));
    spinning.note_turn(thread, world.now() - begun);
    ring_processor_timers(*this, thread);
    if (thread.is_held) return;
    run_due();
    if (thread.ended) return;
    spinning.pause_if_computing(*thread.process);
    if (thread.process->pauses != 0) {
      // Other threads may run before its call is answered, so the value of a futex that it showed
      // when it asked must be read again.
      thread.tracee.leave_to_kernel();
      return processes.scheduler.add(thread);
    }
    if (calls_left <= 0) thread.yields = true;
  }
}

bool Supervisor::finish_call(Thread& thread) {
  const Reply reply = points ? points->answer_call(thread) : answer(*this, thread);
  if (debugging.calls.is_open()) note_call(thread, reply);
  spinning.note_reply(thread, reply);
  note_transfer(thread, reply);
  if (probes && thread.tracee.call() == SYS_listen) probes->note_server(*thread.process);
  if (reply.kind() == Reply::Kind::waits) {
    wake_monitor_for(*this, thread);
    if (std::exchange(thread.signalled, false)) processes.scheduler.wake(thread, Woken::by_signal);
    return false;
  }
  thread.in_call = false;
  thread.goes_to_kernel = reply.kind() != Reply::Kind::result;
  thread.progress = {};
  thread.woken = Woken::not_yet;
  if (reply.kind() == Reply::Kind::result) thread.tracee.answer(reply.result());
  if (reply.kind() == Reply::Kind::kernel) thread.tracee.leave_to_kernel();
  if (reply.kind() == Reply::Kind::again) thread.tracee.make_again();
  return true;
}

// "1234567 17 etcd 202(c000046948 80 0 0 0 0) = 0": the time, thread, program, call and its end.
void Supervisor::note_call(const Thread& thread, const Reply& reply) {
  const Tracee& tracee = thread.tracee;
  debugging.calls << fmt::format("{} {} {} {}(", world.now(), tracee.tid(), program_of(thread),
                                 tracee.call());
  for (int i = 0; i < 6; ++i)
    debugging.calls << fmt::format("{}{:x}", i == 0 ? "" : " ", tracee.argument(i));
  constexpr const char* kEnds[] = {"", "waits", "by the kernel", "again"};
  const auto end = static_cast<std::size_t>(reply.kind());
  debugging.calls << ") = " << (end == 0 ? std::to_string(reply.result()) : kEnds[end]) << '\n';
}

void Supervisor::note_stop(const Thread& thread) {
  // Whether a shortcut is taken may depend on the machine's inode numbers, so those never count.
  if (thread.process->is_timeless ||
      (loading.has_shortcuts && may_be_skipped(thread.tracee.call())))
    return;
  constexpr std::uint64_t kMix = 0x9e3779b97f4a7c15;
  std::array<std::uint64_t, sizeof(user_regs_struct) / 8> words{};
  std::memcpy(words.data(), &thread.tracee.regs, sizeof words);
  const auto mix = [&](std::uint64_t word) {
    tally.fingerprint = (tally.fingerprint ^ word) * kMix;
    tally.fingerprint ^= tally.fingerprint >> 29;
  };
  for (const std::uint64_t word : words) mix(word);
  mix(static_cast<std::uint64_t>(world.now()) ^ static_cast<std::uint64_t>(thread.tracee.tid())
                                                    << 48);
  loading.pages.answers().stops = ++tally.stops;
}

Process* Supervisor::find(pid_t number, const Process& asking) const {
  const OwnName name{number, asking.name.space};
  const auto found = std::ranges::find_if(
      processes.all, [&](const auto& one) { return one->name == name && !one->ended; });
  return found == processes.all.end() ? nullptr : found->get();
}

Thread* Supervisor::find_thread(pid_t number, const Process& asking) const {
  const OwnName name{number, asking.name.space};
  const auto found = std::ranges::find_if(
      processes.threads, [&](const auto& one) { return one->name == name && !one->ended; });
  return found == processes.threads.end() ? nullptr : found->get();
}

void Supervisor::begin_anew(Process& controller) {
  constexpr Duration kRound = 10 * kSecond;
  world.advance(kRound - world.now() % kRound);
  world.begin_rounds();
  run_clock_.begin();
  if (stops_after_ != kNever) stop_at_ = world.now() + stops_after_;
  files.numbers = {};
  loading.pages.answers().shortcuts.files = {};
  tally.fingerprint = 0;
  loading.pages.answers().stops = tally.stops = 0;
  watchdog.note_idle();
  watchdog.start();
  controller.is_timeless = true;
  for (Thread* thread : controller.threads) thread->yields = true;
}

void Supervisor::reseed(std::uint64_t seed) {
  world.reseed(Rng(seed));
  chance_ = Rng(seed).split("world");
  for (const auto& process : processes.all) {
    process->own_chance = chance_.split("running").split(process->index);
  }
}

void Supervisor::stop_counting_points() {
  if (points) former_points_ = std::move(points);
  network.exchange.inject = nullptr;
}

void Supervisor::go_on_in_fork() {
  watchdog.start();
  wish_ = Wish::go_on;
  processor_.choose();
  for (const auto& thread : processes.threads) {
    thread->processor = processor_.number();
    thread->breakpoints = {};
  }
  tally.busy.clear();
}

void Supervisor::pause(Process& program, bool pauses) {
  for (const auto& process : processes.all) {
    if (process->program != &program || process->ended) continue;
    pauses ? processes.scheduler.pause(*process, Pause::by_nemesis)
           : processes.scheduler.resume(*process, Pause::by_nemesis);
  }
}

std::string Supervisor::write_scratch(const std::string& text, const Process& reader) {
  std::string path = (reader.root ? kScratch : directory_) + "/.text";
  std::ofstream(path) << text;
  ::chmod(path.c_str(), 0644);
  return path;
}

std::string Supervisor::program_of(const Thread& thread) {
  std::ifstream file(fmt::format("/proc/{}/comm", thread.tracee.tid()));
  std::string name;
  std::getline(file, name);
  return name;
}

std::string Supervisor::name_of(const Process& process) {
  std::string name;
  std::getline(std::ifstream(fmt::format("/proc/{}/comm", process.number)), name);
  if (name == "exe") name = "faultline";  // it starts itself as /proc/self/exe
  if (name.empty()) name = "a process";   // It has ended.
  const NodeId node = process.host->node;
  return fmt::format("{} on {}", printable(name),
                     node == kClients ? "the client machine" : node_name(node));
}

void Supervisor::refuse(const Thread& thread, std::string what) {
  tally.refusals.insert({program_of(thread), std::move(what)});
}

}  // namespace faultline::virtual_time
