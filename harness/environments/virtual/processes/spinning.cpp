#include "harness/environments/virtual/processes/spinning.hpp"

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::size_t kMaxSample = 4096;                  // steps, of which each costs a stop
constexpr Duration kFirstInspection = 20 * kMillisecond;  // of real time without a stop
constexpr Duration kFullInspection = kSecond;
constexpr Duration kAfterComputation = 50 * kMillisecond;  // a rest: about what it took really
constexpr int kMaxMisses = 48;                             // polls in a row whose state is new
constexpr std::size_t kMaxAttempts = 8;
constexpr int kMaxSlowReadings = 120;

// Takes single steps that leave no trace in the program.
class Stepper {
 public:
  Stepper(Supervisor& supervisor, Thread& thread)
      : probes_(supervisor.probes), thread_(thread), tracee_(thread.tracee) {
    ::ptrace(PTRACE_GETSIGMASK, tracee_.tid(), sizeof blocked_, &blocked_);
    if ((blocked_ & kTrap) != 0) block(blocked_ & ~kTrap);  // or the kernel resets its handler
  }
  ~Stepper() {
    if ((blocked_ & kTrap) != 0) block(blocked_);
  }
  Stepper(const Stepper&) = delete;
  Stepper& operator=(const Stepper&) = delete;

  // Returns fewer steps than `count` if the thread comes to a stop, to one of its breakpoints, or
  // to an instruction that observe() refuses.
  std::vector<Step> take(std::size_t count, const Breakpoints& breakpoints) {
    constexpr std::uint64_t kTrapFlag = 1 << 8;
    std::vector<Step> sample;
    while (sample.size() < count) {
      if (probes_) probes_->pass(thread_);
      const std::optional<Step> step = observe(tracee_);
      if (!step || std::ranges::count(breakpoints, step->at) > 0) break;
      has_stopped_ = !tracee_.take_step();
      if (step->is_call) {  // `syscall` copies the flags
        tracee_.load();
        tracee_.regs.r11 &= ~kTrapFlag;
        tracee_.store();
      }
      if (has_stopped_) break;
      sample.push_back(*step);
    }
    return sample;
  }
  bool has_stopped() const { return has_stopped_; }

 private:
  static constexpr std::uint64_t kTrap = 1 << (SIGTRAP - 1);
  void block(std::uint64_t signals) const {
    ::ptrace(PTRACE_SETSIGMASK, tracee_.tid(), sizeof signals, &signals);
  }

  std::optional<Probes>& probes_;
  const Thread& thread_;
  Tracee& tracee_;
  std::uint64_t blocked_ = 0;
  bool has_stopped_ = false;
};

// Uses the processor's debug registers. Where there are none, each wait needs an inspection.
void set_breakpoints(Thread& thread, const Breakpoints& wanted) {
  constexpr std::size_t kControl = 7;
  if (std::exchange(thread.breakpoints, wanted) == wanted) return;
  const auto set = [&](std::size_t number, std::uint64_t value) {
    const std::size_t offset = offsetof(user, u_debugreg) + number * sizeof value;
    ::ptrace(PTRACE_POKEUSER, thread.tracee.tid(), offset, value);
  };
  std::uint64_t enabled = 0;
  for (std::size_t i = 0; i < wanted.size() && wanted[i] != 0; ++i) {
    set(i, wanted[i]);
    enabled |= std::uint64_t{1} << (2 * i);
  }
  set(kControl, enabled);
}

std::string executable_of(const Thread& thread) {
  const std::string& saved = thread.process->image.path;
  std::error_code ignored;
  const std::string link = fmt::format("/proc/{}/exe", thread.tracee.tid());
  return saved.empty() ? std::filesystem::read_symlink(link, ignored).string() : saved;
}

// Returns whether the call has only found that nothing has happened. A lookup of a file does not
// count: a scan of a folder would look like a poll, and would rest after each file.
bool finds_nothing(long call, long result) {
  constexpr std::array<long, 20> kQuestions{
      SYS_sched_yield, SYS_poll,          SYS_ppoll,        SYS_select,       SYS_pselect6,
      SYS_epoll_wait,  SYS_epoll_pwait,   SYS_epoll_pwait2, SYS_wait4,        SYS_waitid,
      SYS_getrusage,   SYS_clock_gettime, SYS_futex,        SYS_read,         SYS_pread64,
      SYS_ioctl,       SYS_recvfrom,      SYS_recvmsg,      SYS_gettimeofday, SYS_kill};
  return result == -EAGAIN || (result == 0 && std::ranges::count(kQuestions, call) > 0);
}

// Notes whether registers and stack are as at an earlier poll. They are not in a loop that gives up
// after so many rounds, or at a certain time.
void compare_with_earlier_poll(Thread& thread) {
  constexpr int kMaxPollsInRound = 16;
  const Tracee& tracee = thread.tracee;
  Polling& polling = thread.polling;
  std::array<char, 512> stack{};
  tracee.read(tracee.regs.rsp, stack.data(), stack.size());
  const std::uint64_t state =
      hash_words(hash_words(0, &tracee.regs, sizeof tracee.regs), stack.data(), stack.size());
  if (state == polling.state) {
    polling.misses = 0;
    polling.is_endless = true;
  } else if (polling.misses++ % kMaxPollsInRound == 0) {
    if (polling.misses > 1 && !polling.is_at_breakpoint) polling.is_endless = false;
    if (polling.misses > 1 || polling.state == 0) polling.state = state;
  }
}

}  // namespace

void Spinning::prepare(Thread& thread) {
  resumed_ = supervisor_.world.now();
  thread.polling.is_at_breakpoint = false;
  if (thread.polling.begun == kNever) thread.polling.begun = resumed_;
  const auto calibrates_from_now = [&](const CountingLoop& loop) {
    return loop.length == 0 && loop.since == resumed_ && !thread.process->is_timeless;
  };
  if (std::ranges::any_of(counting_loops, calibrates_from_now)) {
    thread.slow_readings_left = kMaxSlowReadings;
  }
  allowed_readings_ = thread.slow_readings_left > 0 ? 1 : kMaxReadings;
  supervisor_.world.allow_readings(allowed_readings_);
  if (thread.process->is_timeless || (code_.empty() && counting_loops.empty())) return;
  Code& code = code_[thread.process->loaded];
  for (std::size_t& seen = code.counting_loops_seen;
       seen < counting_loops.size() && counting_loops[seen].since <= resumed_; ++seen) {
    const CountingLoop& loop = counting_loops[seen];
    if (loop.length > 0 && loop.executable == executable_of(thread)) {
      watch(code, {loop.address, loop.length});
    }
  }
  Breakpoints wanted{};
  for (std::size_t i = 0; i < code.loops.size(); ++i) wanted.at(i) = code.loops[i].address;
  set_breakpoints(thread, wanted);
}

void Spinning::watch(Code& code, const WatchedLoop& loop) {
  std::erase_if(code.loops, [&](const WatchedLoop& old) { return old.address == loop.address; });
  if (code.loops.size() == Breakpoints().size()) code.loops.erase(code.loops.begin());
  code.loops.push_back(loop);
  code.longest_loop = std::max(code.longest_loop, loop.length);
}

void Spinning::give_way(Thread& thread) {
  Scheduler& scheduler = supervisor_.processes.scheduler;
  const Duration rest = thread.process->is_timeless ? 0 : rest_of(thread);
  const bool has_rested = std::exchange(thread.polling.rests, rest > 0);
  if (rest == 0) return scheduler.add(thread);
  efforts_[thread.process->index].has_rested = true;
  scheduler.sleep(thread, own_now(supervisor_, thread) + rest);
  if (!has_rested) wake_monitor_for(supervisor_, thread);
}

// A rest delays the end of a loop that gives up after so many rounds, and with it the program's
// timers. So only a loop that seems endless gets long rests.
Duration Spinning::rest_of(Thread& thread) const {
  constexpr Duration kMinPolling = 400 * kMicrosecond;
  constexpr Duration kLongPolling = 10 * kMillisecond;
  constexpr Duration kShortRest = 100 * kMicrosecond;
  constexpr Duration kLongRest = kMillisecond;
  Polling& polling = thread.polling;
  if (std::exchange(polling.was_forced, false)) return kAfterComputation;
  if (thread.slow_readings_left > 0 && polling.clock_readings > polling.slow_readings) {
    constexpr int kDoublings = 20;  // up to half a second
    const Duration rest = kMicrosecond << (polling.slow_readings++ % kDoublings);
    --thread.slow_readings_left;
    thread.worked += rest;
    thread.process->worked += rest;
    return rest;
  }
  if (polling.since == kNever) {
    polling.since = supervisor_.world.now();
    polling.worked_before = thread.worked;
  }
  const Duration polled = thread.worked - polling.worked_before;
  if (!polling.is_at_breakpoint) {
    if (polled < kMinPolling) return 0;
    compare_with_earlier_poll(thread);
  }
  if (!polling.is_endless) return polled < kLongPolling ? 0 : kShortRest;
  return std::clamp((supervisor_.world.now() - polling.since) / 8, Duration{1}, kLongRest);
}

// A loop that calls sched_yield() now and then stops by itself, so its `pause` needs no trap.
// Erlang's schedulers would otherwise stop 10,000 times before each sleep.
void Spinning::note_reply(Thread& thread, const Reply& reply) {
  constexpr int kMinYields = 8;
  constexpr std::uint16_t kPause = 0x90f3;
  const long call = thread.tracee.call();
  const std::uint64_t pause = std::exchange(thread.polling.pause, 0);
  if (reply.kind() == Reply::Kind::waits) thread.slow_readings_left = 0;
  if (call == SYS_clock_gettime || call == SYS_gettimeofday || call == SYS_getrusage) {
    ++thread.polling.clock_readings;
    thread.yields = thread.yields || thread.slow_readings_left > 0;
  }
  if (reply.kind() != Reply::Kind::result || !finds_nothing(call, reply.result())) {
    thread.polling = {};
  } else if (call == SYS_sched_yield && pause != 0 &&
             ++code_[thread.process->loaded].yields_after[pause] >= kMinYields) {
    thread.tracee.patch(pause, &kPause, sizeof kPause);
  }
}

void Spinning::note_turn(Thread& thread, Duration worked) const {
  thread.worked += worked;
  thread.process->worked += worked;
  thread.polling.clock_readings += allowed_readings_ - supervisor_.world.readings_left();
}

void Spinning::note_skipped_stop(Thread& thread, Time when) {
  thread.polling = {};
  thread.polling.begun = resumed_ = when;
}

void Spinning::note_pause(Thread& thread, std::uint64_t address) {
  thread.polling.pause = address;
  thread.yields = true;
}

// Compilers and ciphers may just have much to do. Once the run cannot repeat anyway, there is no
// reason to wait long.
Duration Spinning::longest_computation(const Process& process) const {
  const auto code = code_.find(process.loaded);
  if (code != code_.end() && code->second.computes) return kFirstInspection;
  return supervisor_.tally.forced > 0 ? kFullInspection : 5 * kSecond;
}

bool Spinning::is_inspection_due(const Thread& thread, const Stretch& stretch) const {
  if (thread.process->is_timeless) return false;
  Duration next = std::max(kFirstInspection, 2 * stretch.inspected);
  if (stretch.inspected < kFullInspection) next = std::min(next, kFullInspection);
  return stretch.length >= std::min(next, longest_computation(*thread.process));
}

// The sample grows with the stretch, so that a computation loses about a tenth of its time.
Spinning::Outcome Spinning::inspect(Thread& thread, Stretch& stretch) {
  stretch.inspected = stretch.length;
  Code& code = code_[thread.process->loaded];
  const auto affordable = static_cast<std::size_t>(stretch.length / (kFullInspection / kMaxSample));
  const std::size_t count = std::min(kMaxSample, std::max(affordable, 2 * code.longest_loop));
  {
    Stepper stepper(supervisor_, thread);
    const std::vector<Step> sample = stepper.take(count, thread.breakpoints);
    if (stepper.has_stopped()) return Outcome::has_stopped;
    const auto loop = sample.size() == count ? find_waiting_loop(sample) : std::nullopt;
    if (loop && loop->is_pure) {
      stepper.take(loop->steps_ahead, {});
      watch(code, {loop->address, loop->length});
      return Outcome::gives_way;
    }
    if (loop && stretch.length >= kFullInspection) {
      take_counting_loop(thread, *loop);
      return Outcome::gives_way;
    }
  }
  if (stretch.length < longest_computation(*thread.process)) return Outcome::goes_on;
  while (is_our_code(thread.tracee.instruction())) {
    if (!thread.tracee.take_step()) return Outcome::has_stopped;
  }
  begin_again_if_calibrating(thread, allowed_readings_ - supervisor_.world.readings_left());
  note_forced(*thread.process);
  code.computes = thread.polling.was_forced = true;
  computing_ = nullptr;  // Its other threads are to run now.
  return Outcome::gives_way;
}

// For a loop that allocates memory in Go, whose collector reads the clock and wakes threads now and
// then. A storm of calls is left to the watchdog, which counts them.
void Spinning::sample(const Process& process, const std::function<Duration()>& used) {
  constexpr Duration kSlowCall = 500 * kMicrosecond;
  constexpr Duration kMaxRests = 100 * kMillisecond;
  if (process.is_timeless) return;
  Effort& effort = efforts_[process.index];
  const std::uint64_t progress = supervisor_.watchdog.progress();
  const std::uint64_t calls = process.program->load.calls;
  const Time now = supervisor_.world.now();
  // The world waits during a rest, too, but a few rests are no progress.
  const bool only_rested =
      std::exchange(effort.has_rested, false) && now - effort.begun < kMaxRests;
  if (std::exchange(effort.progress, progress) != progress && !only_rested) {
    effort.used_before.reset();
  } else if (!effort.used_before) {
    effort = {progress, used(), calls, now};
  } else if (const Duration taken = used() - *effort.used_before;
             taken >= longest_computation(process) &&
             taken > static_cast<Duration>(calls - effort.calls_before) * kSlowCall) {
    effort.used_before.reset();
    computing_ = &process;
  }
}

void Spinning::pause_if_computing(Process& process) {
  if (std::exchange(computing_, nullptr) != &process) return;
  for (const Thread* const thread : process.threads) begin_again_if_calibrating(*thread, 0);
  note_forced(process);
  code_[process.loaded].computes = true;
  Scheduler& scheduler = supervisor_.processes.scheduler;
  scheduler.pause(process, Pause::after_computing);
  supervisor_.world.after(kAfterComputation, [&scheduler, &process] {
    scheduler.resume(process, Pause::after_computing);
  });
}

void Spinning::take_counting_loop(const Thread& thread, const WaitingLoop& loop) {
  const bool is_new = counting_loops.empty() || counting_loops.back().since < resumed_;
  if (begin_again && is_new && supervisor_.tally.forced == 0 &&
      counting_loops.size() < kMaxAttempts) {
    supervisor_.say(fmt::format(
        "{} counts while it waits in a loop. The run begins again, so that the loop is interrupted "
        "at a point that repeats",
        Supervisor::name_of(*thread.process)));
    begin_again({resumed_, executable_of(thread), loop.address, loop.length});
  }
  note_forced(*thread.process);
  watch(code_[thread.process->loaded], {loop.address, loop.length});
}

// The time at which the thread's polling began does not depend on how far the loop has come.
void Spinning::begin_again_if_calibrating(const Thread& thread, std::int64_t readings_in_turn) {
  constexpr std::int64_t kMinReadings = 6;
  const Time begun = thread.polling.begun;
  const std::int64_t readings = thread.polling.clock_readings + readings_in_turn;
  if (!begin_again || readings < kMinReadings || readings > kMaxSlowReadings ||
      supervisor_.tally.forced > 0 || counting_loops.size() >= kMaxAttempts ||
      (!counting_loops.empty() && counting_loops.back().since >= begun)) {
    return;
  }
  supervisor_.say(fmt::format(
      "{} computes for seconds between readings of the clock. The run begins again, and time "
      "passes between those readings",
      Supervisor::name_of(*thread.process)));
  begin_again({begun, executable_of(thread)});
}

void Spinning::note_forced(const Process& process) {
  Tally& tally = supervisor_.tally;
  if (tally.forced++ > 0) return;
  tally.why_forced = fmt::format(
      "{} computed for seconds without waiting, and the real clock interrupted it at {:.3f} s",
      Supervisor::name_of(process), to_seconds(supervisor_.run_time()));
  supervisor_.say(tally.why_forced + ". The same seed may give another run");
}

// The loop may lie in code that does real work, too, such as an interpreter. So the breakpoint
// stays only as long as the state repeats there, or a sample shows a waiting loop.
std::optional<Spinning::Outcome> Spinning::take_breakpoint(Thread& thread) {
  constexpr int kMaxDoubts = 2;  // One sample may show the end of a wait.
  siginfo_t signal{};
  ::ptrace(PTRACE_GETSIGINFO, thread.tracee.tid(), 0, &signal);
  if (signal.si_code != TRAP_HWBKPT) return std::nullopt;
  std::vector<WatchedLoop>& loops = code_[thread.process->loaded].loops;
  const auto loop = std::ranges::find(loops, thread.tracee.instruction(), &WatchedLoop::address);
  if (loop == loops.end()) return Outcome::goes_on;
  Polling& polling = thread.polling;
  polling.is_at_breakpoint = true;
  compare_with_earlier_poll(thread);
  if (polling.misses < kMaxMisses) return Outcome::gives_way;

  const Breakpoints breakpoints = thread.breakpoints;
  set_breakpoints(thread, {});
  Stepper stepper(supervisor_, thread);
  const std::vector<Step> sample = stepper.take(2 * loop->length, {});
  set_breakpoints(thread, breakpoints);
  if (stepper.has_stopped()) return Outcome::has_stopped;
  polling.is_endless = sample.size() == 2 * loop->length && find_waiting_loop(sample);
  if (polling.is_endless) {
    polling.misses = 0;
  } else if (polling.misses >= kMaxMisses + kMaxDoubts) {
    loops.erase(loop);
    polling = {};
  }
  return Outcome::gives_way;
}

}  // namespace faultline::virtual_time
