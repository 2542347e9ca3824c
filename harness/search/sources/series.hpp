// A series is what `faultline test` does: tests in a row, each with one run or with as many seeds
// as its file says. All runs are stored, and their results come in the order of their seeds.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/search/engine/runner.hpp"

namespace faultline {

// The run that decides a test: the first invalid one, else the last undecided one, else the last.
struct ScheduleRuns {
  TestPlan plan;  // with its seed
  StoredRun decisive;
  int done = 0;
  int planned = 1;
  double wall_seconds = 0;     // of all runs
  bool was_cut_short = false;  // The last run was interrupted, and may have missed a failure.

  // Returns whether enough runs were done to decide the test.
  bool is_whole() const {
    return done == planned || decisive.judgement.report.verdict == Verdict::invalid;
  }
};

// "3 of 60 runs", "all 60 runs"; empty if there is only one to do.
std::string runs_text(const ScheduleRuns& runs);
// Returns "run 2 of 9: " to put before a line on the last run, or nothing if only one was planned.
std::string last_of_runs(const ScheduleRuns& runs);

struct SeriesOfTests {
  std::size_t count = 1;
  // Returns the test at a position, or nullopt if it must wait for the outcomes of earlier ones.
  std::function<std::optional<ScheduledTest>(std::size_t position)> test_at;
  // Gets each run before its test is read. It may be null.
  std::function<void(std::size_t position, const FinishedTrial& run)> see;
  // Gets each test of which a run was done, and returns whether the series goes on.
  std::function<bool(const ScheduleRuns& test)> read;
};

class SeriesRunner {
 public:
  // Unless `keeps_all`, each folder below `results` keeps only the newest run that is valid and
  // meets its requirements. The runner must outlive this object.
  SeriesRunner(Runner& runner, std::string results, bool keeps_all)
      : runner_(runner), results_(std::move(results)), keeps_all_(keeps_all) {}

  // Afterwards the links named `latest` lead to the last run that was seen. Throws what a run has
  // thrown.
  void run(const SeriesOfTests& series);

 private:
  void keep_only(const RunDirectory& valid);

  Runner& runner_;
  const std::string results_;
  const bool keeps_all_;
  std::map<std::filesystem::path, std::filesystem::path> newest_valid_;  // by the folder
};

}  // namespace faultline
