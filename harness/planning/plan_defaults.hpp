// Makes the plan of a request: the target decides some options, and the seed draws the others.
#pragma once

#include <string>

#include "harness/plan/request.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

// Returns where the plan's nodes run if the user does not say.
std::string default_environment(const TestPlan& plan, const TargetEntry& target);

bool draws_workload(const Request& request, const TestPlan& plan, const TargetEntry& target);

// The request must be settled (request_checks.hpp), as one that is made of a plan is. A name that
// no registry has is no error here. Returns an error if the options do not fit together.
Result<TestPlan> complete_plan(const Request& request);

}  // namespace faultline
