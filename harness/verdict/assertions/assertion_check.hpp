// assertion_check: judges a run by what its programs assert about themselves.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/op.hpp"

namespace faultline {

// Returns nullopt if no program asserted anything. The report is unknown if some assertions could
// not be read, and none of the others was broken. The goals that the run did not reach are added to
// `notes`.
std::optional<Report> check_assertions(const History& history, std::vector<std::string>& notes);

}  // namespace faultline
