// Draws the options that a request leaves open. Each run has its own mix of faults, load and size
// of cluster. A mix that has everything in it keeps a system from the states that a part of it
// would reach (no log grows long while nodes are killed every second), so many different mixes find
// more than the best single one: Groce, Zhang, Eide, Chen, Regehr: Swarm Testing, ISSTA 2012.
//
// Each `plan` here has the values of the request, and its environment. Pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/plan/pool.hpp"
#include "harness/plan/request.hpp"

namespace faultline {

// The pool depends on the nodes and the workload, so these are drawn first. The first function
// keeps the plan's nodes if the preset has none. The second one needs at least one workload,
// and draws the earlier ones more often.
int draw_nodes(const Request& request, const TestPlan& plan, int min_nodes);
std::string draw_workload(const TestPlan& plan, std::vector<std::string> workloads,
                          bool has_api = false);

// Draws all other options by odds.hpp. Each has a stream of its own, so giving one seldom changes
// another. What the plan avoids is not drawn, as long as something else is left.
void draw_options(const Request& request, const Pool& whole_pool, TestPlan& plan);

// Returns whether each seed may have other nemeses.
bool draws_nemeses(const Request& request, const TestPlan& plan);
// Returns whether the seeds have the preset of virtual time. They do there, unless the user has
// chosen the faults.
bool varies_dimensions(const Request& request, const TestPlan& plan);

// Returns the nemeses that a walk may have.
std::vector<std::string> survived_faults(const TestPlan& plan, const Pool& pool);
Rng stream_of(const TestPlan& plan, std::string_view option);
// Returns the plan's value in each dimension, as in {"nodes": "3", "rate": "100"}. Settings are
// among them, as in {"set snapshots": "rare"}.
std::map<std::string, std::string> dimensions_of(const TestPlan& plan);

}  // namespace faultline
