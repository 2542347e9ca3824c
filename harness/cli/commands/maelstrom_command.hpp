// The options of `faultline maelstrom test` as a plan.
#pragma once

#include <string>

#include "harness/plan/plan.hpp"

namespace faultline::cli {

// Returns the plan that the arguments "maelstrom test ..." run first. Throws UsageError.
TestPlan plan_of_maelstrom(const std::string& arguments);

}  // namespace faultline::cli
