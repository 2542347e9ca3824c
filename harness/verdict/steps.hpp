// The check "steps": did all happen that a scenario or a schedule asks for, and as it expects?
#pragma once

#include <optional>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

// Returns nullopt for a run without a scenario in which no required wait has failed.
std::optional<Report> check_steps(const CheckedRun& run);
// Takes the report of a whole run. Returns a sentence if its scenario did not reach a situation
// that it is for, although all steps have happened. Otherwise it returns an empty text.
std::string text_of_unreached(const Report& run);

}  // namespace faultline
