// Laboratory: gives the experiments of `explain` to a Runner, and says how they ended.
// Neither the number of jobs nor checkpoints change a result. One thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/failures/same_failure.hpp"
#include "harness/report/explanation.hpp"
#include "harness/run/schedule.hpp"
#include "harness/search/engine/runner.hpp"

namespace faultline::explain {

struct Budget {
  std::chrono::steady_clock::time_point end;
  std::size_t jobs = 1;
  std::uint64_t checkpoint_bytes = 0;
};

struct Experiment {
  ScheduledTest test;
  Time fork = 0;  // Until then it is the original run, whose world is saved shortly before.
  bool wants_history = false;
};

struct Outcome {
  enum class Kind : std::uint8_t {
    none,  // It was interrupted, or could not be run. It counts for nothing.
    same_failure,
    new_failure,    // It has another finding, which the original run does not have.
    known_failure,  // It has only other findings of the original run.
    no_failure,
  };
  Kind kind = Kind::none;
  History history = {};  // It is empty unless the experiment wants it.
};

// Says which futures count as failed.
enum class Counting : std::uint8_t { same_failure, same_or_new_failure };

class Laboratory {
 public:
  using Clock = std::chrono::steady_clock;
  // Is called several times a second with what is being tried, and the number of runs so far.
  using Watcher = std::function<void(std::string_view what, std::int64_t runs)>;

  Laboratory(SameFailure failure, const Budget& budget, const Watcher& watcher);

  Runner& runner() { return runner_; }
  // Returns an outcome for each experiment. Once the runner is stopped, runs end early.
  std::vector<Outcome> run(const std::vector<Experiment>& experiments);
  // Tries the futures of `test` that begin at `fork` and have the numbers from `first` on.
  Futures try_futures(const ScheduledTest& test, Time fork, int first, int count,
                      Counting counting = Counting::same_failure);

  // Begins a part of the search, which should start no experiment after `end`.
  void begin(std::string what, Clock::time_point end);
  bool is_time_up();
  bool was_cut_short() const { return was_cut_short_; }  // is_time_up() has been true

  std::int64_t runs() const { return runs_; }
  const std::string& trouble() const { return trouble_; }  // why a run could not be done, if any

 private:
  Outcome outcome_of(const TrialOutcome& run) const;

  const SameFailure failure_;
  Runner runner_;
  std::string what_;
  Clock::time_point end_ = Clock::time_point::max();
  bool was_cut_short_ = false;
  std::int64_t runs_ = 0;
  std::string trouble_;
};

}  // namespace faultline::explain
