// The check "health": after the last heal every node must be up and ready again, whatever explained
// its exit. The controller starts dead nodes again and waits for them
// (harness/run/health_wait.hpp); this judges the marks of those that did not come back (DownMark).
// Main thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/verdict/excuses.hpp"

namespace faultline {

// Returns nullopt if all nodes came back, or the target allows the others to stay down, which is
// added to `notes`. The report is unknown if a fault could not be healed, or if the machine lacked
// memory or processors. A node whose upgrade failed is left to the check "upgrades".
std::optional<Report> check_health(const CheckedRun& run, const Excuses& excuses,
                                   std::vector<std::string>& notes);

// Returns a sentence that says so if all nodes ended by themselves and nothing succeeded after
// that. Returns an empty text otherwise.
std::string why_no_node_is_left(const CheckedRun& run);

}  // namespace faultline
