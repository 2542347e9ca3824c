// Which names the nodes of a plan have: n1, n2, ..., or n0, n1, ... if the plan has kNamesFromZero.
#pragma once

#include <algorithm>

#include "harness/core/node_numbering.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// A setting of the target `maelstrom`.
inline constexpr const char* kNamesFromZero = "first-name=n0";

// From now on node_name() gives the names of this plan's nodes. Whatever assembles, runs, opens or
// judges a test calls it.
inline void name_nodes_as_in(const TestPlan& plan) {
  const bool from_zero =
      plan.target == "maelstrom" && std::ranges::count(plan.settings, kNamesFromZero) > 0;
  set_first_node_number(from_zero ? 0 : 1);
}

}  // namespace faultline
