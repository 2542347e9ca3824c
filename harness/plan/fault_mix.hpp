// Draws the nemeses of a run. harness/registry/nemesis_registry.cpp has their odds. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/swarm.hpp"

namespace faultline {

struct FaultMix {
  std::vector<std::string> nemeses;
  int sequences = 0;  // See TestPlan.
};

// Returns the default for the plan's seed, nodes and time limit. `is_varied` says that the run has
// the dimensions of virtual time.
FaultMix draw_fault_mix(const TestPlan& plan, const Fields& given, const Pool& pool,
                        bool is_varied);

}  // namespace faultline
