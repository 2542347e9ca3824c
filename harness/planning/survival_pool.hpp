// Fits what the seed can draw to what a target promises to survive. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/plan/pool.hpp"
#include "targets/engine/survival.hpp"

namespace faultline {

// Returns the pool without the faults that the target excludes. Those that it promises to survive
// are drawn, even if they must be asked for otherwise.
Pool fitted_to(const Survival& survival, Pool pool);

// Returns what the plan avoids and what the target excludes. Power fails all the same if the user
// has asked for that with --power-failure.
std::vector<std::string> avoided_at_points(const Survival& survival, const TestPlan& plan);

// Removes `membership` from nemeses that were drawn, if others of them damage data. The damaged
// minority could otherwise become a majority of the voters.
void keep_damage_in_minority(std::vector<std::string>& nemeses);

}  // namespace faultline
