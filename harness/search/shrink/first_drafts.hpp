// The drafts with which the shrinking of steps may begin, the most promising one first. Whether one
// of them fails is for the caller to see.
#pragma once

#include <vector>

#include "harness/search/shrink/draft.hpp"
#include "harness/search/shrink/shrink_search.hpp"

namespace faultline {

// Returns the steps that the run has played, and its calls of an API. It returns none for another
// timed run, whose schedule is cheaper to shrink first.
std::vector<Draft> drafts_of_run(const FailedRun& run);

// Returns the scenarios of the catalogue for a walk, and none for other runs. Their `about` says
// that they may fail for another reason.
std::vector<Draft> stand_ins_for(const FailedRun& run);

// Returns the retellings of a shrunk schedule, and the scenarios of the catalogue that have the
// same kinds of faults. `history` is that of the schedule, and names its leaders.
std::vector<Draft> drafts_of_schedule(const FailedRun& run, int nodes, const History& history);

}  // namespace faultline
