// The entry of the target `maelstrom`: programs that speak Maelstrom's protocol. It is no system of
// its own, so no list has it: the command `maelstrom test` names it in its plans.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/registry/registry.hpp"

namespace faultline {

inline constexpr const char* kMaelstrom = "maelstrom";

TargetEntry maelstrom_nodes();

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
