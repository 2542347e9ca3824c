// Runs one test of `faultline test`, once or with several seeds, and prints what comes of it. For
// the main thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/cli/series_options.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/engine/run_tally.hpp"

namespace faultline::cli {

struct TestOptions {
  PlanFlags flags;
  Request request;  // It is read from those when the command runs.
  std::vector<const Option*> plan_flags;
  std::vector<std::string> tests;        // files, folders, stored runs, names, or "all"
  std::optional<std::string> schedule;   // a file
  std::optional<std::string> schedules;  // a folder of such files
  std::optional<std::string> scenario;   // a file, a folder, a name, or "all"
  SeriesOptions series;
  SearchOptions search;
  bool keep_all = false;
  bool json = false;
  std::string results = kResultsRoot;
  ResultFileOptions files;
  CoverageOptions coverage;
  std::optional<std::string> known_failures;
};

// Returns the options for so many runs of these tests, in virtual or in real time.
RunnerOptions runner_options(const TestOptions& options, const std::vector<TestPlan>& tests,
                             std::size_t runs, bool is_virtual);

RunTally run_test(const ScheduledTest& test, const TestOptions& options, const SeedsToTry& seeds,
                  const ResultFiles& files);

}  // namespace faultline::cli
