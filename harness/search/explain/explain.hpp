// Explains a failing run in virtual time by experiments; README.md says how. Main thread.
#pragma once

#include "harness/report/explanation.hpp"
#include "harness/search/explain/laboratory.hpp"
#include "harness/search/shrink/shrink_search.hpp"

namespace faultline::explain {

// Gives the run a trace, and stores the explanation and the nearest passing run in its directory,
// unless that has a better one. When the time is up or the user interrupts, it returns what is
// known by then. Throws UsageError if the run does not fail again, or if it could not even be
// repeated in time.
Explanation explain_run(const FailedRun& failed, Budget budget, const Laboratory::Watcher& watcher);

}  // namespace faultline::explain
