// Where shrink begins: tests that are made of a recorded run, each larger than the one before. The
// verdict names the few ops that cannot all be right, and mostly they fail without the others, too;
// so these are tried first. Pure functions.
#pragma once

#include <vector>

#include "harness/core/checker.hpp"
#include "harness/failures/same_failure.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

// The clients' ops that a verdict is about, as positions of their invocations, in order. Empty: it
// names none.
std::vector<std::size_t> ops_named(const Report& report, const History& history);

// Returns the tests with which shrinking a run of `plan` can begin: the operations that `report`
// names, and the first of their processes; these with what happened to their keys shortly before,
// and then at any time; and everything until the violation was complete. Each has the faults until
// then. The final phase is the workload's own.
//
// If the cluster did not recover, the report names no operations. The tests then end 1, 2, 4, ...
// faults after its last success; each comes first with hardly any operations, then with all.
std::vector<ScheduledTest> beginnings(const TestPlan& plan, const History& history,
                                      const Report& report);

// The functions below are for real programs, whose every virtual second costs time.

// Returns about the time at which the cluster was up, and no earlier one.
Time time_of_start(const History& history);

// Returns tests like those of beginnings(), with that ending. If they end at once, they end where
// the failure became visible, and `history` must have had no heal.
std::vector<ScheduledTest> parts_of_run(const TestPlan& plan, const History& history,
                                        const FoundFailure& found, Schedule::Ending ending);

// Returns short tests that end at once and begin as soon as the cluster is up: the operations that
// the verdict names, without faults and idle time, and all that happened around the failure.
std::vector<ScheduledTest> moved_to_the_start(const TestPlan& plan, const History& history,
                                              const FoundFailure& found);

}  // namespace faultline
