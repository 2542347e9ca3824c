// Regression tests: what a failure is turned into, so that its bug is found again after the program
// or Faultline has changed. The smallest test that fails does not do: it hangs on the latencies of
// one seed, and without the bug nothing in it may succeed. Pure functions; whether a test fails is
// for the caller to see (harness/search/regression/regression_search.hpp).
#pragma once

#include <optional>

#include "harness/plan/failure_rate.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

// Returns `least` with a second before it in which a healthy cluster does operations that succeeded
// in the recorded run, on keys that `least` does not use. So something succeeds with any seed, also
// without the bug. Returns nothing if nothing succeeded in `recorded`.
std::optional<ScheduledTest> with_healthy_beginning(const ScheduledTest& least,
                                                    const History& recorded);

// Returns a test in which operations and faults are random, as in the recorded run of `plan`, but
// which is not much longer than that run was until its violation.
ScheduledTest random_test(const TestPlan& plan, const History& recorded);

// Makes each run of the plan depend on its own seed, from its start to its end.
void forget_other_seeds(TestPlan& plan);

}  // namespace faultline
