// Shrinks a failure by its steps. This serves walks, scenarios, the cases of a sweep, the calls of
// an API, and the retellings of timed runs.
//
// With another seed the same steps mostly pass, so a candidate that failed once says little. Each
// candidate is therefore played in a loop, with a fresh seed, and must fail again before it counts.
// The result gets as many turns as it needs to fail with nearly every seed. One thread.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/shrink/draft_trials.hpp"

namespace faultline {

struct StepSearch {
  std::vector<Draft> drafts;                     // see first_drafts.hpp
  std::vector<SameFailure> wanted;               // see DraftTrials
  RunnerOptions runner;                          // Its `end` must be set.
  std::optional<std::uint64_t> start_seed = {};  // the start that the candidates share
  // These are tried if about a third of the time brings the drafts nowhere near a short test.
  std::vector<Draft> stand_ins = {};
  // Clients have seen the failure. Without a step that looks for it, it would show only in the last
  // checks of a run, where no loop makes it more likely.
  bool keeps_look = false;
  bool reduces = true;  // Otherwise the first draft that fails is only measured.
  // Is called after each run, with the number of runs and the size of the best draft so far.
  std::function<void(int runs, std::size_t steps)> progress = [](int, std::size_t) {};
};

struct ShrunkSteps {
  DraftFailure run;
  FailureRate rate;  // on seeds that had no part in the search
  std::string cause;
  bool is_minimal = false;  // The search has ended by itself.
  bool is_stand_in = false;
};

struct StepResult {
  std::optional<ShrunkSteps> found;  // nullopt if no draft has failed
  int runs = 0;
};

// Failures that are not wanted go into `others`.
StepResult shrink_steps(const StepSearch& search, OtherFailures& others);

// Returns the failure of a run, and the findings before it that may stand in for it. A run ends at
// its first finding, so a shorter test may never get to a later one.
std::vector<SameFailure> with_earlier_findings(const SameFailure& failure, const Report& run);

}  // namespace faultline
