// The order in which a sweep plays its scenarios. It follows from their steps alone, so that all
// shards agree on it. Pure functions.
#pragma once

#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/search/sweep/scenario_cost.hpp"

namespace faultline {

// Merges the lists so that each has had about the same CPU time at any moment. Each list keeps its
// order, and the first plan of the first list comes first. Plans with a twin count only half,
// since no other scenario checks what the target has promised about its API.
std::vector<TestPlan> in_equal_shares(std::vector<std::vector<TestPlan>> lists);

}  // namespace faultline
