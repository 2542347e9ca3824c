// The options of a plan that work only in virtual time.
#pragma once

#include "harness/core/result.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// The error names an option that the plan's environment does not have, or a wrong value.
Result<void> check_options_of_virtual_time(const TestPlan& plan);

}  // namespace faultline
