// slow_start: whether clients spoke to nodes that were still starting, or were starting themselves
// while they should have worked. The functions that return a text return an empty one if there is
// nothing to say.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

// Returns for how long from the beginning most operations of a run failed; 0 if they did not, or if
// it never became better.
Duration slow_start(const History& history);

// Says what to do about that, unless the target says when a node is up.
std::string note_on_slow_start(const CheckedRun& run);

// Says that the run shows little if its clients had no answer for half of the time.
std::string note_on_late_clients(const CheckedRun& run);

// Returns whether, by these parts of a run's report, too few operations succeeded to judge it.
bool has_tested_nothing(const std::vector<Report>& parts);

// Returns the advice that follows the reason of such a run if its schedule begins soon.
std::string hint_at_early_schedule(const CheckedRun& run);

}  // namespace faultline
