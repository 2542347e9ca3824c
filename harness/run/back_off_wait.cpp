#include "harness/run/back_off_wait.hpp"

#include <algorithm>

#include "harness/core/faults/fault_periods.hpp"

namespace faultline {

Time end_of_healing(const History& nemesis_ops, Time now, Duration recovery_bound,
                    const Schedule* schedule, bool tcp_backs_off) {
  const Time end = end_of_back_off(fault_periods(nemesis_ops), now, tcp_backs_off);
  if (end - now <= recovery_bound / 2) return now;
  if (schedule == nullptr || !schedule->last || schedule->last->ops.empty()) return end;
  // A schedule that was recorded with this wait goes on at about its end.
  const Time next = schedule->last->ops.front().time;
  return next < end - kSecond ? now : std::clamp(next, now, end);
}

Task<> wait_until(Clock& clock, Time end, std::function<bool()> should_stop) {
  constexpr Duration kStep = 200 * kMillisecond;
  while (clock.now() < end && !should_stop()) {
    co_await sleep_until(clock, std::min(end, clock.now() + kStep));
  }
}

}  // namespace faultline
