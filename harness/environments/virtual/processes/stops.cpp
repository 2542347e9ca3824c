// The supervisor's end of ptrace: why a thread has stopped, and what is to be done about it.
#include <elf.h>
#include <fmt/format.h>
#include <linux/sched.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"
#include "harness/environments/virtual/loading/layout.hpp"
#include "harness/environments/virtual/processes/outside_signals.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

constexpr Duration kProcessorTick = 10 * kMillisecond;

struct Standing {
  char state = ' ';            // Z: it has ended
  std::int64_t ticks = 0;      // hundredths of a second on a processor,
  std::int64_t own_ticks = 0;  // and of these outside of the kernel
};
Standing look_at(pid_t tid) {
  std::ifstream file(fmt::format("/proc/{}/stat", tid));
  std::string line;
  std::getline(file, line);
  std::istringstream words(line.substr(std::min(line.size(), line.rfind(')') + 1)));
  Standing found;
  std::string ignored;
  words >> found.state;
  for (int i = 0; i < 10; ++i) words >> ignored;
  std::int64_t in_kernel = 0;
  words >> found.own_ticks >> in_kernel;
  found.ticks = found.own_ticks + in_kernel;
  return found;
}

// The stop is left for waitpid() to report.
bool has_stopped(pid_t tid) {
  siginfo_t stopped{};
  return ::waitid(P_PID, static_cast<id_t>(tid), &stopped,
                  WSTOPPED | WEXITED | WNOHANG | WNOWAIT | __WALL) == 0 &&
         stopped.si_pid != 0;
}

}  // namespace

struct Supervisor::LongRun {
  std::optional<Standing> first = {};  // at the first ring of the alarm
  std::int64_t ticks = -1;             // at the last one
  int idle_rings = 0;                  // in a row, at which it had not run
  int silent_calls = 0;
  Spinning::Stretch stretch = {};
};

Process& Supervisor::add_process(Host& host, Process* parent, pid_t number) {
  Process& process = *processes.all.emplace_back(std::make_unique<Process>());
  process.index = static_cast<std::uint32_t>(processes.all.size());
  process.host = &host;
  process.parent = parent;
  process.program = parent == nullptr ? &process : parent->program;
  if (parent == nullptr) process.own_chance = chance_.split(host.index).split(host.started++);
  process.number = number;
  process.name = own_name(number);
  return process;
}

Thread& Supervisor::add_thread(Process& process, pid_t tid) {
  Thread& thread =
      *processes.threads.emplace_back(std::make_unique<Thread>(processes.scheduler, process, tid));
  thread.name = own_name(tid);
  if (processes.kinship.is_restored() && tid >= first_hidden_number()) {
    give_up("the programs have used up their process ids");
  }
  process.threads.push_back(&thread);
  processes.scheduler.add(thread);
  return thread;
}

void Supervisor::take_ring(const Thread& thread) {
  if (!Watchdog::take_ring()) return;
  watchdog.sample(*thread.process);
  if (thread.tracee.follower == nullptr) {  // The traps of a debugger take processor time, too.
    spinning.sample(*thread.process,
                    [&] { return look_at(thread.tracee.tid()).ticks * kProcessorTick; });
  }
  if (work && !thread.process->is_timeless) {
    work->sample(*thread.process, look_at(thread.tracee.tid()).own_ticks * kProcessorTick,
                 world.next_event() - world.now());
  }
  if (ask_) wish_ = ask_();
}

// The alarm rang while the thread ran. Returns false if the thread is not to be waited for any
// longer. Only one that runs its own code is interrupted: some calls of the kernel would end early.
bool Supervisor::watch_long_run(Thread& thread, LongRun& run) {
  constexpr int kMaxIdleRings = 60 * kSecond / Watchdog::kRingInterval;
  constexpr std::int64_t kMinOwnTicks = 2;
  if (has_died(thread)) return false;
  if (is_to_halt() && !thread.process->is_timeless) {
    ::kill(thread.process->number, SIGKILL);
    return false;
  }
  const pid_t tid = thread.tracee.tid();
  const Standing standing = look_at(tid);
  if (!run.first) run.first = standing;
  const bool has_run = std::exchange(run.ticks, standing.ticks) != standing.ticks;
  run.idle_rings = has_run ? 0 : run.idle_rings + 1;
  if (run.idle_rings > kMaxIdleRings) {
    throw std::runtime_error(fmt::format("{} does not return from system call {}",
                                         program_of(thread), thread.tracee.call()));
  }
  run.stretch.length = (standing.ticks - run.first->ticks) * kProcessorTick;
  if (standing.own_ticks - run.first->own_ticks >= kMinOwnTicks &&
      spinning.is_inspection_due(thread, run.stretch) && !has_stopped(tid)) {
    ::ptrace(PTRACE_INTERRUPT, tid, 0, 0);
  }
  return true;
}

// Returns whether the thread gives way, and otherwise lets it go on.
bool Supervisor::ends_turn(Thread& thread, Spinning::Outcome outcome) {
  if (outcome == Spinning::Outcome::goes_on) thread.tracee.resume();
  if (outcome != Spinning::Outcome::gives_way) return false;
  thread.tracee.load();
  carry_out_requests(thread);
  thread.yields = true;
  return true;
}

bool Supervisor::take_call(Thread& thread, LongRun& run) {
  constexpr int kMaxSilentCalls = 256;  // A program may poll getppid().
  if (points && points->lets_send_pass(thread)) {
    thread.tracee.resume();
    return false;
  }
  thread.tracee.enter_call(loading.pages.answers());
  if (answer_silently(*this, thread)) {
    const bool maps = thread.tracee.call() == SYS_mmap || thread.tracee.call() == SYS_mremap;
    const bool polls =
        !maps && (thread.polling.since != kNever || ++run.silent_calls == kMaxSilentCalls);
    return ends_turn(thread, polls ? Spinning::Outcome::gives_way : Spinning::Outcome::goes_on);
  }
  carry_out_requests(thread);
  thread.in_call = true;
  thread.woken = Woken::not_yet;
  thread.signalled = false;
  note_stop(thread);
  if (holds && thread.tracee.call() == SYS_exit_group && thread.process->threads.size() > 1)
    holds->switches().visit(thread, kProgramExit, true);
  return true;
}

bool Supervisor::run_to_stop(Thread& thread) {
  for (LongRun run;;) {
    int status = 0;
    const pid_t waited = ::waitpid(thread.tracee.tid(), &status, __WALL);
    const bool has_rung = waited < 0 && errno == EINTR;
    if (has_rung || WIFSTOPPED(status)) take_ring(thread);
    if (has_rung) {
      if (!watch_long_run(thread, run)) return false;
      continue;
    }
    if (onlooker != nullptr && onlooker->take_stop(status)) {
      run = {.silent_calls = run.silent_calls};  // The thread has not been running all that time.
      continue;
    }
    const bool is_illegal = WIFSTOPPED(status) && status >> 8 == SIGILL;
    if (is_illegal && probes && probes->take_breakpoint(thread)) continue;
    if (note_skipped_stops(thread)) run.silent_calls = 0;
    loading.pages.answers().shortcuts.until = 0;  // This stop may leave work for the next one.
    if (status >> 16 == PTRACE_EVENT_SECCOMP) {
      if (take_call(thread, run)) return true;
      continue;
    }
    if (status >> 16 == PTRACE_EVENT_STOP) {  // by the real clock, so it must leave no trace
      if (ends_turn(thread, spinning.inspect(thread, run.stretch))) return true;
      continue;
    }
    if (is_illegal && holds && holds->take_breakpoint(thread)) {
      if (!thread.is_held) continue;
      carry_out_requests(thread);
      return true;
    }
    carry_out_requests(thread);
    if (waited < 0 || !WIFSTOPPED(status)) {
      Process& process = *thread.process;
      end(thread);
      if (thread.tracee.tid() == process.number) {
        process.status = waited < 0 ? SIGKILL : status;  // See Tracee::wait().
        process.first_has_ended = true;
      }
      if (WIFSIGNALED(status) || process.threads.empty()) end(process);
      give_up_if_killed_from_outside(*this, thread);
      return false;
    }
    const int event = status >> 16;
    const int signal = WSTOPSIG(status);
    if (event == PTRACE_EVENT_VFORK) {
      add_child(thread, event);
      thread.asleep = thread.is_vfork_parent = true;  // the kernel would hold it, too
      return false;
    }
    if (event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK) {
      add_child(thread, event);
    } else if (event == PTRACE_EVENT_EXEC) {
      after_exec(thread);
    } else if (handle_signal(thread, signal)) {
      return true;
    } else {
      continue;
    }
    thread.tracee.resume();
  }
}

void Supervisor::add_child(Thread& parent, int event) {
  unsigned long tid = 0;
  ::ptrace(PTRACE_GETEVENTMSG, parent.tracee.tid(), 0, &tid);
  const auto child = static_cast<pid_t>(tid);
  (void)Tracee(child).wait();
  const Tracee& tracee = parent.tracee;
  std::uint64_t flags = 0;
  std::uint64_t cleared = 0;
  std::uint64_t process_file_at = 0;  // its descriptor
  if (tracee.call() == SYS_clone) {
    process_file_at = tracee.argument(2);
    flags = tracee.argument(0);
    cleared = tracee.argument(3);
  } else if (tracee.call() == SYS_clone3) {
    const auto arguments = tracee.value<clone_args>(tracee.argument(0));
    flags = arguments.flags;
    cleared = arguments.child_tid;
    process_file_at = arguments.pidfd;
  }
  Process* process = parent.process;
  if ((flags & CLONE_THREAD) == 0) {
    process = &add_process(*parent.process->host, parent.process, child);
    process->loaded = parent.process->loaded;
    process->memory = (flags & CLONE_VM) != 0 ? parent.process->memory : ++loading.memories;
    process->image = parent.process->image;
    process->root = parent.process->root;
    process->user = parent.process->user;
    process->is_timeless = parent.process->is_timeless;
    process->restarting = parent.process->restarting;
    process->illegal_action = parent.process->illegal_action;
    process->may_ask = parent.process->may_ask;
    process->pauses = parent.process->pauses;
    for (const auto& [number, file] : parent.process->files) process->open(number, file);
    if ((flags & CLONE_PIDFD) != 0) {
      parent.process->open(tracee.value<int>(process_file_at), file_of(*process));
    }
  } else {
    process->threaded_memory = process->memory;
    if (holds) holds->switches().note_start_by(parent);
  }
  Thread& thread = add_thread(*process, child);
  thread.timer_slack = thread.first_timer_slack = parent.timer_slack;
  thread.affinity = parent.affinity;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) thread.cleared_at_exit = cleared;
  if (event == PTRACE_EVENT_VFORK) thread.vfork_parent = &parent;
}

// A program with several threads is about to become another one: the kernel ends the others, and
// waits until we have seen that; then the thread has the number of the first. Or it fails, at once.
void Supervisor::end_others(Thread& thread) {
  constexpr timespec kInterval{0, 100'000};
  const pid_t first = thread.process->number;
  for (;;) {
    for (Thread* other : std::vector(thread.process->threads)) {
      if (other == &thread || other->tracee.tid() == first) continue;
      int status = 0;
      if (::waitpid(other->tracee.tid(), &status, __WALL | WNOHANG) > 0) end(*other);
    }
    if (has_stopped(thread.tracee.tid())) return;
    if (thread.tracee.tid() != first && has_stopped(first)) break;
    ::nanosleep(&kInterval, nullptr);
  }
  for (Thread* other : std::vector(thread.process->threads)) {
    if (other->tracee.tid() == first) end(*other);
  }
  thread.tracee.become(first);
}

void Supervisor::release_parent(Thread& thread) {
  Thread* const parent = std::exchange(thread.vfork_parent, nullptr);
  if (parent == nullptr) return;
  parent->is_vfork_parent = false;
  processes.scheduler.wake(*parent, Woken::not_yet);
}

void Supervisor::after_exec(Thread& thread) {
  Process& process = *thread.process;
  std::vector<int> closed;  // by the kernel, as they were to be
  for (const auto& [number, file] : process.files) {
    const std::string path = fmt::format("/proc/{}/fd/{}", thread.tracee.tid(), number);
    if (!std::filesystem::is_symlink(path)) closed.push_back(number);
  }
  for (const int number : closed) process.close(number);
  release_parent(thread);
  thread.in_call = false;
  thread.cleared_at_exit = 0;
  thread.breakpoints = {};
  process.loaded = ++loading.count;
  process.memory = ++loading.memories;
  process.restarting = 0;
  if (process.illegal_action[0] != 1) process.illegal_action = {};  // It stays ignored.
  process.user.user.saved = process.user.user.effective;
  process.timers.clear();
  process.monitor = nullptr;
  thread.tracee.carry_out();  // to the end of execve
  try {
    process.image = prepare_image(thread.tracee, loading.pages, process.host->index,
                                  process.chance(), loading.known_code(process));
    if (probes) probes->arm(thread, 0);
    if (!process.root && &process != processes.all.front().get()) {
      const std::uint64_t path = auxiliary_values(thread.tracee)[AT_EXECFN];
      files.used.note_program(process.number, thread.tracee.text(path));
    }
  } catch (const std::runtime_error& e) {                // it must not go on as it is
    if (&process == processes.all.front().get()) throw;  // No other one would fare better.
    refuse(thread, e.what());
    if (process.program == &process)  // A parent such as `ldd` can do without this child.
      watchdog.give_up(fmt::format("virtual time cannot run {}: {}", name_of(process), e.what()));
    ::kill(process.number, SIGKILL);
  }
}

// The end of the first thread of a process is reported only after that of the others, which wait to
// be waited for themselves.
bool Supervisor::has_died(Thread& thread) {
  if (thread.tracee.tid() != thread.process->number || look_at(thread.tracee.tid()).state != 'Z')
    return false;
  end(thread);
  if (thread.tracee.call() != SYS_exit) end(*thread.process);
  give_up_if_killed_from_outside(*this, thread);
  return true;
}

}  // namespace faultline::virtual_time
