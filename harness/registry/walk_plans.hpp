// Gives a plan the steps of its walk. From then on it is the plan of a scenario.
#pragma once

#include "harness/registry/registry.hpp"

namespace faultline {

inline constexpr const char* kWalkName = "walk";  // This is the name of such a scenario.

// Returns the abilities of scenario::WalkSetup that depend only on the cluster.
int walk_abilities_of(const TargetEntry& entry, const TestPlan& plan, Environment& environment,
                      Target& target);

// The plan must have all its other defaults, and `given` names the fields that the user has set.
Result<void> add_walk(const TargetEntry& target, const Pool& pool, Fields given, TestPlan& plan);

}  // namespace faultline
