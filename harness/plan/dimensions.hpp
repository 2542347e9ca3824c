// Draws the options of odds.hpp, for a swarm and for virtual time. A
// user does not know which options a bug needs, so each one sometimes has an extreme value while
// most others are usual. Some runs have all of their load at its heaviest. swarm.hpp says when
// which column applies. Pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/plan/swarm.hpp"

namespace faultline {

// These draw each option that is not `given`. For the second one, the plan must have its nemeses
// and its plain number of clients already.
void draw_swarm(const Fields& given, const Pool& pool, TestPlan& plan);
void draw_dimensions(const Fields& given, const Pool& pool, TestPlan& plan);
Rng stream_of(const TestPlan& plan, std::string_view dimension);
// Returns the position of one of the weights. `step` is an irrational fraction of 2^32.
std::size_t take_turns(const TestPlan& plan, std::uint32_t step,
                       const std::vector<std::uint32_t>& weights);

// Draws a number of nodes that is at least `min_nodes`.
int draw_nodes(const TestPlan& plan, int min_nodes);
// Draws one of the workloads, the earlier ones more often. There must be at least one.
std::string draw_workload(const TestPlan& plan, std::vector<std::string> workloads,
                          bool has_api = false);

// Returns the plan's value in each dimension, as in {"nodes": "3", "rate": "100"}. Settings are
// among them, as in {"set snapshots": "rare"}.
std::map<std::string, std::string> dimensions_of(const TestPlan& plan);

}  // namespace faultline
