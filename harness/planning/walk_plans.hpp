// Gives a plan the steps of its walk. From then on it is the plan of a scenario.
#pragma once

#include "harness/plan/request.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

inline constexpr const char* kWalkName = "walk";  // This is the name of such a scenario.

// Returns the abilities of scenario::WalkSetup that depend only on the cluster.
int walk_abilities_of(const TargetEntry& entry, const TestPlan& plan, Environment& environment,
                      Target& target);

// The plan must have all its other options.
Result<void> add_walk(const Request& request, const TargetEntry& target, const Pool& pool,
                      TestPlan& plan);

// Returns the plan's nemeses that a run is made with. A walk may lack the steps of some that it has
// drawn. Its file cannot name those, and they would change what a step with `any` draws.
std::vector<std::string> nemeses_in_use(const TargetEntry& target, const TestPlan& plan);

}  // namespace faultline
