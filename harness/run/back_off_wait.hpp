// After a long cut TCP sends nothing for about as long again, whatever the system does. So the
// network counts as healed only when that is over. On the event loop.
#pragma once

#include <functional>

#include "harness/core/clock.hpp"
#include "harness/core/op.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

// Returns the time until which the controller waits after it has healed the faults in
// `nemesis_ops`. The controller does not wait if the back-off leaves the system at least half of
// the recovery bound, or if a schedule has an op for an earlier time. `schedule` may be null.
Time end_of_healing(const History& nemesis_ops, Time now, Duration recovery_bound,
                    const Schedule* schedule, bool tcp_backs_off = true);

// Waits until then, or until `should_stop` says so.
Task<> wait_until(Clock& clock, Time end, std::function<bool()> should_stop);

}  // namespace faultline
