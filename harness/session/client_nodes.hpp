// client_nodes: the nodes that the clients of a counterexample belong to, which the history does
// not tell. Pure.
#pragma once

#include "harness/run/plan.hpp"

namespace faultline {

// Over how many nodes the controller spreads clients that ask their own; 0: they look for a leader.
int nodes_with_clients(const TestPlan& plan);

}  // namespace faultline
