// DraftTrials: plays drafts with fresh seeds, several at a time, and says whether they have the
// wanted failure. The number of jobs changes no answer. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/failure_rate.hpp"
#include "harness/search/engine/runner.hpp"
#include "harness/search/shrink/draft.hpp"
#include "harness/search/shrink/other_failures.hpp"

namespace faultline {

struct DraftFailure {
  TestPlan plan;  // with the seed that failed
  SameFailure failure;
  History history;
  // About so many turns of its loop were played. A run ends at most failures, but a few kinds show
  // only after its last turn.
  int turns = 1;
  Duration real_time = 0;

  Duration time_of_turn() const { return history.empty() ? 0 : history.back().time / turns; }
};

struct DraftTally {
  // These two are about the wanted failure that came most often.
  FailureRate rate;
  std::optional<DraftFailure> shortest = {};  // the run with the fewest events
  int missed = 0;                             // the runs without any wanted failure
  int passed = 0;
  int most_turns = 0;  // of the runs that failed
};

class DraftTrials {
 public:
  // Any of the `wanted` failures counts, and the first is wanted most. `others` gets the rest, and
  // must outlive this object.
  DraftTrials(std::vector<SameFailure> wanted, OtherFailures& others, std::function<void()> on_run)
      : wanted_(std::move(wanted)), others_(others), on_run_(std::move(on_run)) {}

  // The runner must live until the next one is set. Runs that share a start are cheaper, but say
  // less about the next build of the program.
  void use(Runner& runner, std::optional<std::uint64_t> start_seed);
  // No run begins while `holds` returns true.
  void stop_if(std::function<bool()> holds) { should_stop_ = std::move(holds); }
  bool is_stopped() const { return runner_->is_stopped() || (should_stop_ && should_stop_()); }
  int runs() const { return runs_; }

  // Plays the drafts with the numbers from `first` to below `end`, up to the first one that fails.
  // Returns its number with its run. `draft_at` returns nullopt for one that is not worth a run.
  // All get the `seed`, if there is one.
  std::optional<std::pair<std::size_t, DraftFailure>> first_failing(
      std::size_t first, std::size_t end,
      const std::function<std::optional<Draft>(std::size_t)>& draft_at,
      std::optional<std::uint64_t> seed = {});
  // Plays the draft up to `most` times, as long as `goes_on` returns true.
  DraftTally measure(const Draft& draft, int most,
                     const std::function<bool(const DraftTally&)>& goes_on);
  // Plays the draft once to its end, and returns the steps that were skipped in every turn.
  std::vector<std::string> unplayed_steps(Draft draft);

 private:
  std::optional<Trial> trial_of(const Draft& draft, std::size_t id,
                                std::optional<std::uint64_t> seed = {}) const;
  std::optional<DraftFailure> judge(FinishedTrial finished);

  const std::vector<SameFailure> wanted_;
  OtherFailures& others_;
  const std::function<void()> on_run_;
  std::function<bool()> should_stop_;
  Runner* runner_ = nullptr;
  std::optional<std::uint64_t> start_seed_;
  std::uint64_t next_seed_ = 1001;
  int runs_ = 0;
};

}  // namespace faultline
