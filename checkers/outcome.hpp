// Sets the verdict of a report together with its reason, findings and doubts, so that they agree.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/checker.hpp"

namespace faultline {

// Returns a finding that `events` of the history show. They may be in any order, and repeated. The
// finding became visible with the last of them; it has no time if the history has none.
Finding finding_in(const History& history, std::string_view kind, std::string reason,
                   std::vector<std::size_t> events);

// Gives each finding of the report its time in the same way.
void add_times(const History& history, Report& report);

// Makes the report invalid, with the reason of the first finding. There must be one.
void set_invalid(Report& report, std::vector<Finding> findings);

// Makes the report unknown, with this as its only doubt.
void set_unknown(Report& report, DoubtKind kind, std::string reason);

}  // namespace faultline
