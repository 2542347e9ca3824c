// Chooses the result of a search over steps, and its number of turns, by measuring the candidates
// on fresh seeds. One thread.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/search/shrink/draft_trials.hpp"

namespace faultline {

inline constexpr int kTurns = 8;  // of a short candidate, at first

// The evidence that a candidate fails reliably. A shorter candidate needs at least as much.
enum class Trust : std::uint8_t {
  none,
  likely,  // It has failed early in its loop, or once more with another seed.
  sure     // It has no loop, and has failed with every seed so far.
};

struct FailedDraft {
  Draft draft;
  DraftFailure run;
  Trust trust = Trust::none;
};

struct MeasuredDraft {
  const FailedDraft* candidate = nullptr;
  DraftTally tally = {};

  double share() const { return tally.rate.failed / (tally.rate.tried + 1.0); }
  bool is_reliable() const {
    return tally.rate.failed > 0 && 10 * tally.missed <= tally.rate.tried;
  }
};

// `chain` has the accepted candidates, the shortest one last. Each may have been lucky, so this
// goes back if the rate has dropped. The result has no candidate if the test fails without its bug,
// too.
MeasuredDraft choose_draft(const std::vector<FailedDraft>& chain, DraftTrials& trials,
                           bool may_loop);

}  // namespace faultline
