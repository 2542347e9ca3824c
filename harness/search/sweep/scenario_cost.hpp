// Estimates the cost of a scenario from its steps alone, so that all shards agree on it.
#pragma once

#include "harness/plan/plan.hpp"

namespace faultline {

// The unit is about the CPU time of an idle node in a second.
double estimated_cost(const TestPlan& plan);

}  // namespace faultline
