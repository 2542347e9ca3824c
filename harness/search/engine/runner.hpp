// Runner: carries out the trials of a search. It alone knows about workers, checkpoints, deadlines,
// Ctrl-C and a full disk. A search proposes trials and reads their outcomes.
//
// If a trial is to be kept and its outcome is invalid, the outcome names a directory with the whole
// run, even if the search or the worker has ended since. If the run could not be written,
// Judgement::unsaved says why. The process must have only one thread while it starts workers.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/core/tools/interruption.hpp"
#include "harness/search/engine/trial_run.hpp"
#include "harness/search/engine/worker_pool.hpp"
#include "harness/session/checkpoints.hpp"

namespace faultline {

struct RunnerOptions {
  // So many trials run at a time, each in a forked process. With 0 they run in this process.
  std::size_t jobs = 0;
  std::uint64_t checkpoint_bytes = 0;
  std::optional<std::chrono::steady_clock::time_point> end = {};  // of the search
  std::optional<Duration> run_limit = {};                         // It needs workers.
  // Targets are installed before their runs, also in real time. That counts neither against `end`
  // and `run_limit`, nor as the time of a run. A search with a budget sets this.
  bool installs_apart = false;
  // After a signal, a worker has so long to say whether it has found a violation. Whoever sent the
  // signal may soon send SIGKILL.
  std::chrono::milliseconds patience_after_signal{1500};
  std::string results = {};  // Space is reserved on the disk of this folder, unless it is empty.
  std::function<void()> tick = [] {};  // This is called several times a second while workers run.
  std::function<TrialOutcome(const Trial&, const TrialSetting&)> run = run_trial;
};

// Returns the number of cores that this process may use.
std::size_t usable_cores();

// This is what a search has cost, with the runs that it has cut short or did not need.
struct SearchCost {
  std::size_t runs = 0;
  std::int64_t faults = 0;
  double cpu_seconds = 0;

  // Returns "12 runs begun, 310 faults, 31.0 s of CPU; 600 faults in a minute of CPU".
  std::string text() const;
};

class Runner {
 public:
  // Returns the next trial, or nullopt if there is none before another outcome is known.
  using Propose = std::function<std::optional<Trial>()>;

  explicit Runner(RunnerOptions options);
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // Runs trials until none is proposed and none is under way, or until the search is stopped.
  // Outcomes are read as they arrive.
  void run(const Propose& propose, const std::function<void(FinishedTrial)>& read);
  // Does the same, but outcomes are read in the order of their trials, so that the number of jobs
  // changes nothing. Once `read` returns false, the later trials are ended and leave nothing
  // behind.
  void run_in_order(const Propose& propose, const std::function<bool(FinishedTrial)>& read);
  // Runs the trial even if the search is stopped; it then ends at once.
  TrialOutcome run_one(Trial trial);

  // These are the steps of run(), for a search that changes its mind about trials under way.
  bool has_room() const;
  void start(Trial trial);              // Call it only if has_room().
  std::optional<FinishedTrial> wait();  // Returns nullopt if none ends within a moment.
  void cancel(std::size_t id);          // The trial still has an outcome, which is cut short.

  // Returns whether the time is up, the user has interrupted, or the disk is full. Trials that are
  // under way are then cut short.
  bool is_stopped() const { return interrupted() || is_disk_full_; }
  // Throws SystemError if a full disk has stopped the search. If that has found a violation, it
  // only prints a warning.
  void require_space(Verdict found) const;
  // Calls `write`. If that fails, it releases the reserved space and calls it once more.
  Result<void> with_reserve(const std::function<Result<void>()>& write) const;

  std::size_t jobs() const { return options_.jobs; }
  SearchCost cost() const;
  // Returns by how much installations have delayed the search so far. Its end is so much later.
  std::chrono::nanoseconds time_of_installing() const;
  Checkpoints& checkpoints() { return checkpoints_; }

 private:
  struct Begun {
    Trial trial;
    bool is_cancelled = false;
    std::optional<TrialOutcome> outcome = {};  // if it ran in this process
  };

  TrialOutcome carry_out(const Trial& trial, std::chrono::system_clock::time_point begun);
  Duration install(const TestPlan& plan);
  void postpone_end();
  FinishedTrial finish(std::size_t id, TrialOutcome outcome);
  void cancel_all();
  bool may_share_start(const TestPlan& plan);

  const RunnerOptions options_;
  const Duration cpu_before_;
  std::optional<Deadline> deadline_;
  DiskReserve reserve_;
  Checkpoints checkpoints_;
  WorkerPool pool_;  // Its workers must end before the checkpoints do.
  std::map<std::size_t, Begun> begun_;
  std::chrono::system_clock::time_point last_begun_;
  SearchCost cost_;  // It has only the CPU time that the kernel has not counted for our workers.
  std::chrono::nanoseconds installed_here_{};  // So long has this process itself been installing.
  bool is_disk_full_ = false;
  std::set<std::string> starts_;  // These are the keys of the starts of recent trials.
  bool shares_starts_ = true;     // The latest trial had the start of an earlier one.
};

}  // namespace faultline
