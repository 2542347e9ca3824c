// Does a smaller test still fail as the recorded one did? An oracle decides how often a candidate
// is run, with which seeds, and from which checkpoint. One thread. Runs that are cut short
// count for nothing.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/engine/runner.hpp"
#include "harness/search/shrink/shrink.hpp"

namespace faultline {

using ShrinkHints = std::vector<Schedule>;  // see Failing

// Returns nullopt unless the test has failed in the way that is being shrunk.
using ShrinkJudge = std::function<std::optional<ShrinkHints>(const ScheduledTest& test,
                                                             const TrialOutcome& outcome)>;

class ShrinkOracle {
 public:
  // The runner must outlive the oracle.
  ShrinkOracle(Runner& runner, ShrinkJudge judge) : runner_(runner), judge_(std::move(judge)) {}
  virtual ~ShrinkOracle() = default;
  // Has `search` ask fails(), until it returns or should_stop() is true. That may be more than
  // once: then it must ask the same whenever it is told the same, and the last time counts. It
  // returns whether there is something by now that can be kept if time is up.
  virtual void answer(const std::function<bool()>& search) { search(); }
  // Answers like ShrinkHooks::fails. Before `shared` the candidate is a test that has failed.
  std::optional<Failing> fails(const ScheduledTest& candidate, Effort effort, Time shared = 0) {
    return decide(candidate, effort, shared);
  }
  virtual bool should_stop() const { return time_is_up(); }
  // So many runs of a test that fails, at most, should show it.
  virtual int runs_to_fail() const = 0;
  // How a candidate is decided upon, for the user: one line.
  virtual std::string rule() const = 0;
  int runs() const { return runs_; }
  Duration longest_run() const { return longest_run_; }  // in real time; 0 if runs are quick

  std::function<bool()> time_is_up = [this] { return runner_.is_stopped(); };
  std::function<void()> on_run = [] {};  // before a candidate is run

 protected:
  virtual std::optional<Failing> decide(const ScheduledTest& candidate, Effort effort,
                                        Time shared) = 0;

  Runner& runner_;
  const ShrinkJudge judge_;
  int runs_ = 0;
  Duration longest_run_ = 0;
};

// Tries up to `seeds` seeds: the candidate's own, then 1, 2, 3, ...; fewer of a candidate that runs
// for more than a few seconds, which is slow. Whoever asks twice is told the same, and nothing is
// run twice. If the runner has workers, they run several candidates at the same time; how many
// there are, and which ends first, changes nothing.
//
// If it `reseeds`, another seed is a reseed shortly before the candidate's first change, and the
// world is saved there. The memory of the runner's checkpoints changes no answer.
std::unique_ptr<ShrinkOracle> make_exact_oracle(Runner& runner, ShrinkJudge judge, int seeds,
                                                bool reseeds = false);

// Runs `recorded` a few times first. A candidate is accepted once it has failed three times, so
// that a lucky hit does not lead to one that hardly ever fails, and rejected after so many misses
// that one that fails as often as `recorded` is rejected with a chance below 5 %; `most` bounds
// them. Throws UsageError if `recorded` does not fail at all. No run begins much later than
// `patience` from now, of which `recorded` gets a third: what is not decided by then is rejected.
std::unique_ptr<ShrinkOracle> make_sampling_oracle(Runner& runner, ShrinkJudge judge,
                                                   const ScheduledTest& recorded, int most,
                                                   Duration patience);

}  // namespace faultline
