// The check "server-errors". It stores with a run which of its failing calls work on twins
// (harness/api/twin/failing_calls.hpp), and makes a report of that.
#pragma once

#include <optional>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/failing_call.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Returns whether a comparison has found writes that keep getting errors.
bool has_failing_calls(const History& history);

// Throws SystemError.
void store_tried_calls(const std::vector<TriedCall>& calls, const RunDirectory& run);
// Returns nullopt unless there are failing calls that twins have not excused.
std::optional<Report> check_failing_calls(const History& history, const RunDirectory& run);

}  // namespace faultline
