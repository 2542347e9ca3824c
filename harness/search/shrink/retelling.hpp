// Retells a shrunk run as scenarios: nodes get roles, and times become waits for the cluster.
// Whether one of them has the failure is for the caller to see. Pure functions.
#pragma once

#include <vector>

#include "harness/run/schedule.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline {

// Returns the test with a look for the leader before each operation. In the simulator that changes
// nothing else, and without it a history does not say who led.
ScheduledTest with_looks_for_leader(ScheduledTest test);

// Returns the steps of the history's main phase in several forms, the simplest first. Returns none
// if the history has a fault that only its exact time can describe.
std::vector<std::vector<scenario::Step>> retellings_of(const TestPlan& plan,
                                                       const History& history);

// Returns the steps of a run of the workload `api`, with each of its calls. The last one is a
// comparison: the first that has failed, if any has.
std::vector<scenario::Step> retold_calls(const TestPlan& plan, const History& history);
// Leaves out the calls that need the answer of a missing call, and the labels that no call uses.
std::vector<scenario::Step> with_tidy_labels(const std::vector<scenario::Step>& steps);

}  // namespace faultline
