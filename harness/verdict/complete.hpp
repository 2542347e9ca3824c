// The check "complete": does the history hold the whole run? The part that is missing was not
// judged, so a run that was interrupted or killed cannot be valid. Nor can one in which a node had
// to lead at the end (kHandOver) and did not. Pure functions.
#pragma once

#include <string>

#include "harness/core/checker.hpp"

namespace faultline {

// The report is valid if the history ends with the controller's mark f::kFinished and all went as
// planned before that. Otherwise it is unknown. `why_halted` is the reason if the history breaks
// off.
Report check_completeness(const History& history, const std::string& why_halted = "");

// Returns why a fault could not be healed at the end of the run. It is empty if all were healed.
Symbol error_of_healing(const History& history);

}  // namespace faultline
