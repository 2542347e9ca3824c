// Stores the outcome of the twin's check with its run, and makes a report of it. So judging a
// stored run starts no twin.
#pragma once

#include <optional>

#include "harness/core/checker.hpp"
#include "harness/core/twin_outcome.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Returns whether the run has had a step `compare: twin`.
bool asks_for_twin(const History& history);

// Throws SystemError.
void store_twin_outcome(const TwinOutcome& outcome, const RunDirectory& run);
// Returns nullopt unless the history asks for a twin.
std::optional<Report> check_twin_outcome(const History& history, const RunDirectory& run);

}  // namespace faultline
