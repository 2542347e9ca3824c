// The check "terms": the term that a node reports must never fall, since a node that has forgotten
// its term may vote twice in one. It judges the controller's marks (FallenTermMark). Pure function.
#pragma once

#include <optional>

#include "harness/verdict/excuses.hpp"

namespace faultline {

// Returns nullopt if no term fell, or only for a reason: the node was removed from the cluster and
// began anew, it read damaged data, or its disk kept it from storing the term that it reported.
std::optional<Report> check_terms(const CheckedRun& run, const Excuses& excuses);

}  // namespace faultline
