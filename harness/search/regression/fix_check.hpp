// Answers "is it fixed?" for a failed run whose program has changed. The same seed now makes
// another run, so only many seeds can tell. One thread.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "harness/plan/failure_rate.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/engine/runner.hpp"

namespace faultline {

class FixCheck {
 public:
  // It plays the short test of the run if there is one, and else the run's own test. `report` is
  // that of the recorded run.
  FixCheck(const RecordedRun& recorded, const History& history, const Report& report);

  // Says what will be played, as in "the short test bug.yaml, which failed in 9 of 10 runs".
  std::string describe() const;
  int planned() const;  // the number of runs, if none fails or is undecided
  int tried() const { return tried_; }

  // Counts a run with the recorded seed or operations. If it is valid, it proves nothing.
  void add_repetition(const StoredRun& run);
  // Runs fresh seeds until the answer is known. `see` gets each run. Only those that are not valid
  // are stored, below `results`.
  void run(Runner& runner, const std::string& results,
           const std::function<void(const FinishedTrial&)>& see);

  struct Answer {
    Verdict verdict = Verdict::unknown;
    std::string name;  // "still-fails", "fails-otherwise", "gone" or "not-known"
    std::string sentence;
  };
  Answer answer() const;

 private:
  void count(const Report& report);
  bool is_decided() const;
  std::string why_unplayable() const;

  ScheduledTest test_;
  std::string file_;           // of the short test; empty if there is none
  std::string other_finding_;  // of the short test, unless it is the run's main one
  FailureRate rate_;
  std::set<std::string> findings_;        // the names of those that the bug is known to cause
  std::set<std::string> missing_faults_;  // The recorded run had these, but no new one so far.
  std::string obstacle_;                  // why the steps cannot be played at all
  int tried_ = 0;
  int same_ = 0;
  int other_ = 0;
  int valid_ = 0;  // with fresh seeds
  int undecided_ = 0;
  std::string other_reason_;
  std::string doubt_;
};

}  // namespace faultline
