// Explains a failing run in virtual time by experiments; README.md says how. Main thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "harness/report/explanation.hpp"
#include "harness/session/explain/laboratory.hpp"
#include "harness/session/shrink_search.hpp"

namespace faultline::explain {

struct Budget {
  std::chrono::steady_clock::time_point end;
  std::size_t jobs = 1;
  std::uint64_t checkpoint_bytes = 0;
};

// Gives the run a trace, and stores the nearest passing run in its directory. When the time is up
// or the user interrupts, it returns what is known by then. Throws UsageError if the run does not
// fail again, or if it could not even be repeated in time.
Explanation explain_run(const FailedRun& failed, const Budget& budget,
                        const Laboratory::Watcher& watcher);

}  // namespace faultline::explain
