// The arguments that run a plan again, for the command that is printed with every verdict.
#pragma once

#include <string>

#include "harness/plan/plan.hpp"

namespace faultline {

// Returns the arguments of `faultline` that run this plan again: "test --bug stale-read --seed 7".
// Options that equal the defaults of the plan's seed are left out.
std::string repeat_arguments(const TestPlan& plan);

// Returns only those options that change what is tested, without target, environment, workload and
// seed: "--bug stale-read". Empty if there are none.
std::string unusual_options(const TestPlan& plan);

}  // namespace faultline
