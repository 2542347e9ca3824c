#include "harness/environments/virtual/processes/scheduler.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <utility>

namespace faultline::virtual_time {
namespace {

// Linux may end these calls up to the thread's timer slack late, and on a quiet machine it does.
Duration slack_of(const Thread& thread, World& world) {
  constexpr long kTimedWaits[] = {SYS_nanosleep,    SYS_clock_nanosleep, SYS_futex,
                                  SYS_poll,         SYS_ppoll,           SYS_select,
                                  SYS_pselect6,     SYS_epoll_wait,      SYS_epoll_pwait,
                                  SYS_epoll_pwait2, SYS_rt_sigtimedwait};
  const bool has_slack = std::ranges::count(kTimedWaits, thread.tracee.call()) > 0;
  return has_slack && !thread.process->is_timeless
             ? thread.timer_slack + world.delay_up_to(world.pace.timers)
             : 0;
}

}  // namespace

void Scheduler::add(Thread& thread) {
  if (thread.process->is_timeless) return timeless_.push_back(&thread);
  if (thread.is_compiler) has_seen_compiler_ = true;
  (thread.process->pauses != 0 ? thread.process->held : ready_).push_back(&thread);
}

// One that polls may wait for another thread.
std::vector<Thread*>::const_iterator Scheduler::compiler() const {
  if (!has_seen_compiler_) return ready_.end();
  return std::ranges::find_if(ready_, [](const Thread* thread) {
    constexpr Duration kMaxPolling = kMillisecond;
    const Polling& polling = thread->polling;
    return thread->is_compiler &&
           (polling.since == kNever || thread->worked - polling.worked_before < kMaxPolling);
  });
}

Thread* Scheduler::next() {
  while (!ready_.empty()) {
    const auto first = compiler();
    const std::size_t i = first == ready_.end() ? world_.chance().below(ready_.size())
                                                : static_cast<std::size_t>(first - ready_.begin());
    Thread* const thread = std::exchange(ready_[i], ready_.back());
    ready_.pop_back();
    if (!thread->ended) return thread;
  }
  return nullptr;
}

Thread* Scheduler::next_timeless() {
  while (!timeless_.empty()) {
    Thread* const thread = timeless_.front();
    timeless_.pop_front();
    if (!thread->ended) return thread;
  }
  return nullptr;
}

std::uint64_t Scheduler::sleep(Thread& thread, Time deadline, Dial dial) {
  HostClock& clock = *thread.process->host->clock;
  const bool waits = deadline != kNever && deadline > alarms_.shown(clock, dial);
  const Time end = waits ? deadline + slack_of(thread, world_) : deadline;
  thread.asleep = true;
  thread.alarm = alarms_.set(clock, dial, end, [this, &thread] { wake(thread, Woken::by_time); });
  thread.deadline = thread.alarm == 0 ? kNever : deadline;
  return ++thread.wait;
}

void Scheduler::wake(Thread& thread, Woken why) {
  if (!thread.asleep || thread.ended) return;
  alarms_.cancel(thread.alarm);
  thread.asleep = false;
  thread.woken = why;
  add(thread);
}

void Scheduler::pause(Process& process, Pause why) {
  process.pauses |= static_cast<std::uint8_t>(why);
  const auto its = [&](const Thread* thread) { return thread->process == &process; };
  std::ranges::copy_if(ready_, std::back_inserter(process.held), its);
  std::erase_if(ready_, its);
}

void Scheduler::resume(Process& process, Pause why) {
  process.pauses &= static_cast<std::uint8_t>(~static_cast<unsigned>(why));
  if (process.pauses != 0) return;
  for (Thread* thread : std::exchange(process.held, {})) add(*thread);
}

}  // namespace faultline::virtual_time
