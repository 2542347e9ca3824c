// The one loop in which the controller's own operations wait. On the run's event loop.
#pragma once

#include <functional>

#include "harness/core/clock.hpp"

namespace faultline {

struct PollTimes {
  Time deadline = kNever;
  // Returns how long to rest after a look that has taken so long.
  std::function<Duration(Duration took)> rest;
  // It also looks after the rest that passes the deadline. Otherwise it gives up after that rest.
  bool looks_late = true;
};

inline std::function<Duration(Duration)> rest_for(Duration interval) {
  return [interval](Duration /*took*/) { return interval; };
}

// Calls `look` at once, and after each rest, until it returns true. Returns false if it has given
// up. The arguments must outlive the task.
inline Task<bool> poll_until(Clock& clock, const PollTimes& times,
                             const std::function<Task<bool>()>& look) {
  for (;;) {
    const Time asked = clock.now();
    const bool is_over = co_await look();
    if (is_over) co_return true;
    if (times.looks_late && clock.now() >= times.deadline) co_return false;
    co_await sleep_until(clock, clock.now() + times.rest(clock.now() - asked));
    if (!times.looks_late && clock.now() >= times.deadline) co_return false;
  }
}

}  // namespace faultline
