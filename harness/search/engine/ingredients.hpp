// The ingredients of a run are the faults and options that it had, by the names that --avoid takes
// (harness/core/avoided.hpp). Pure functions.
#pragma once

#include <string>

#include "harness/search/engine/trial.hpp"

namespace faultline {

// The last fault before a violation has this weight, and each earlier one half of the next one's.
// If the violation is about a node, only the faults of that node count in this way.
inline constexpr int kWeightOfLastFault = 16;

// Returns the ingredients with their weights. Faults after the last violation are left out.
Ingredients ingredients_of(const TestPlan& plan, const History& history, const Report& report);

// Returns whether the plan has the ingredient although it avoids it, as when the user has given it.
bool insists_on(const TestPlan& plan, const std::string& ingredient);

}  // namespace faultline
