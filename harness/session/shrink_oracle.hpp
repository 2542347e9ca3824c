// Does a smaller test still fail as the recorded one did? Each candidate is run, in memory where
// time is virtual, else against a real cluster. It fails if it has the same finding: another
// violation is another bug. One thread; runs end early once interrupted() is true, and count for
// nothing then.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/core/checker.hpp"
#include "harness/run/shrink.hpp"
#include "harness/session/interruption.hpp"

namespace faultline {

// The failure that a smaller test must still have.
struct SameFailure {
  std::string check;
  std::string kind = {};  // of the finding; empty: any finding of the check will do
  std::string identity = {};

  bool is_in(const Report& report) const;  // that of a whole run
};

class ShrinkOracle {
 public:
  virtual ~ShrinkOracle() = default;
  // Has `search` ask fails(), until it returns or should_stop() is true. That may be more than
  // once: then it must ask the same whenever it is told the same, and the last time counts. It
  // returns whether there is something by now that can be kept if time is up.
  virtual void answer(const std::function<bool()>& search) { search(); }
  // Answers like ShrinkHooks::fails.
  virtual std::optional<std::uint64_t> fails(const ScheduledTest& candidate, Effort effort) = 0;
  virtual bool should_stop() const { return time_is_up(); }
  // So many runs of a test that fails, at most, should show it.
  virtual int runs_to_fail() const = 0;
  // How a candidate is decided upon, for the user: one line.
  virtual std::string rule() const = 0;
  int runs() const { return runs_; }

  std::function<bool()> time_is_up = interrupted;
  std::function<void()> on_run = [] {};  // before a candidate is run

 protected:
  int runs_ = 0;
};

// Runs a test and returns whether it fails. It may keep files below `scratch`, if that is given.
using ShrinkTrial = std::function<bool(const ScheduledTest& test, const std::string& scratch)>;

// Tries up to `seeds` seeds: the candidate's own, then 1, 2, 3, ...; fewer of a candidate that runs
// for more than a few seconds, which is slow. Whoever asks twice is told the same, and nothing is
// run twice. With `jobs`, so many processes run candidates at the same time, for where a run takes
// seconds; how many there are, and which ends first, changes nothing. 0: this one does.
std::unique_ptr<ShrinkOracle> make_exact_oracle(SameFailure failure, int seeds,
                                                std::size_t jobs = 0);
std::unique_ptr<ShrinkOracle> make_exact_oracle(ShrinkTrial trial, int seeds, std::size_t jobs = 0);

// Runs `recorded` a few times first. A candidate is accepted once it has failed three times, so
// that a lucky hit does not lead to one that hardly ever fails, and rejected after so many misses
// that one that fails as often as `recorded` is rejected with a chance below 5 %; `most` bounds
// them. Throws UsageError if `recorded` does not fail at all. Neither it nor, after that,
// candidates are run for much longer than `patience`: what is not decided by then is rejected.
std::unique_ptr<ShrinkOracle> make_sampling_oracle(SameFailure failure,
                                                   const ScheduledTest& recorded, int most,
                                                   Duration patience);
std::unique_ptr<ShrinkOracle> make_sampling_oracle(ShrinkTrial trial, const ScheduledTest& recorded,
                                                   int most, Duration patience);

}  // namespace faultline
