// The plans of `faultline maelstrom test`, and the command that repeats one.
#pragma once

#include <string_view>
#include <vector>

#include "harness/registry/maelstrom_nodes.hpp"

namespace faultline {

// Returns the entry of the registry, with the arguments that repeat its runs.
TargetEntry maelstrom_target();

// Maelstrom's name for a workload, and ours.
struct MaelstromWorkload {
  std::string_view name;
  std::string_view ours;
};
const std::vector<MaelstromWorkload>& maelstrom_workloads();

// Returns the plan of `maelstrom test` if nothing but a program is given: Maelstrom's own defaults,
// but in virtual time.
TestPlan maelstrom_defaults();

// Returns the plan that `maelstrom test` runs: the fields of `given` for which the command has
// options, and all others as it derives them from these.
TestPlan complete_maelstrom_plan(const TestPlan& given);

}  // namespace faultline
