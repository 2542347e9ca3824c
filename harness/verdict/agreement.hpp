// The check "agreement": nodes kept what they promise one another. Where they can be looked into,
// the controller marks in the history which promise was broken, and how (kBrokenPromise in
// harness/core/nemesis_op.hpp). Pure functions.
#pragma once

#include <vector>

#include "harness/core/checker.hpp"

namespace faultline {

// The report is invalid if there is such a mark. Its reason also says whether clients could see
// that anything was wrong, by the reports of the `others`.
Report check_agreement(const History& history, const std::vector<Report>& others);

// Adds that check to the report on a history that may be anybody's, if it has such marks.
void add_broken_promises(const History& history, Report& report);

}  // namespace faultline
