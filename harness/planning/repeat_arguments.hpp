// The arguments that run a plan again, for the command that is printed with every verdict.
#pragma once

#include <string>

#include "harness/plan/plan.hpp"

namespace faultline {

// Returns the arguments of `faultline` that run this plan again: "test --bug stale-read --seed 7".
// They are its request and its seed. If those are not known or give another plan, all options are
// named.
std::string repeat_arguments(const TestPlan& plan);

// Returns the requested options, without target, environment, workload and
// seed: "--bug stale-read". Empty if there are none.
std::string options_text(const TestPlan& plan);

}  // namespace faultline
