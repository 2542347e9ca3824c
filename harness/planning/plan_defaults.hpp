// The defaults of `faultline test`. The parser of its options completes a plan with them, and the
// command that repeats a run names whatever differs from them, so the two cannot disagree.
#pragma once

#include <string>

#include "harness/registry/registry.hpp"

namespace faultline {

// Returns where the plan's nodes run if the user does not say.
std::string default_environment(const TestPlan& plan, const TargetEntry& target);

// Returns whether the seeds after the first draw the workload.
bool draws_workload(const TestPlan& plan, const Fields& given, const TargetEntry& target);

// Returns a plan with the `given` fields of `plan`, and the defaults of that target and seed in all
// others. Nodes that exist already are as many as `plan` says. A name that no registry has is no
// error here. Returns an error if the target cannot say which workload is its default.
Result<TestPlan> complete_plan(const TestPlan& plan, Fields given);

// Returns fields from which complete_plan() makes this plan again. They include the seed, and
// whatever says what is tested unless that is Raft in the simulator.
Fields unusual_fields(const TestPlan& plan);

}  // namespace faultline
