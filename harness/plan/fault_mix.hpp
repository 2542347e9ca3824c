// Draws the nemeses of a run. harness/registry/nemesis_registry.cpp has their odds. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/swarm.hpp"

namespace faultline {

// Returns the nemeses that a walk may have.
std::vector<std::string> survived_faults(const TestPlan& plan, const Pool& pool);

// Returns the default for the plan's seed, nodes and time limit. `is_varied` says that the run is a
// walk, or has the dimensions of virtual time.
std::vector<std::string> draw_fault_mix(const TestPlan& plan, const Fields& given, const Pool& pool,
                                        bool is_varied);

}  // namespace faultline
