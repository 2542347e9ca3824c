// client_nodes: the nodes that the clients of a counterexample belong to, which the history does
// not tell.
#pragma once

#include "harness/plan/plan.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Returns over how many nodes the controller has spread the clients of that run, or 0 if they look
// for a leader.
int nodes_with_clients(const TestPlan& plan, const RunDirectory& run);

}  // namespace faultline
