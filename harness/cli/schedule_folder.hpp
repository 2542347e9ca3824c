// Runs many tests with one command: schedules, scenarios, folders of them, or the catalogue of
// scenarios. For the main thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/result_files.hpp"
#include "harness/cli/series_options.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/search/engine/run_tally.hpp"
#include "harness/search/engine/runner.hpp"

namespace faultline::cli {

struct ScheduleFolderOptions {
  std::vector<std::string> names;  // These are files, folders, scenarios of the catalogue or "all".
  // A folder was given as --scenario, so every YAML file in it must be a scenario.
  bool is_of_scenarios = false;
  const Request& request;                   // Schedules take only its versions.
  std::function<void()> refuse_plan_flags;  // This is called if the folder has only schedules.
  SeedsToTry seeds;  // Each test gets these seeds, and an even share of the time.
  bool keep_going = false;
  bool keep_all = false;
  bool json = false;
  std::string results;
  std::optional<std::string> known_failures;
  // Returns the options of the runner for these scenarios and that many runs, in virtual or in real
  // time.
  std::function<RunnerOptions(const std::vector<TestPlan>&, std::size_t runs, bool is_virtual)>
      runner;
};

// Returns the arguments of `test` that run one schedule.
std::string schedule_arguments(const std::string& file, const std::vector<std::string>& versions);

// Runs all tests, those of a folder in the order of their names, whatever comes of the others.
// Throws UsageError before anything is run, with all mistakes, if one of them cannot be run, or if
// there is none.
RunTally test_schedules(const ScheduleFolderOptions& options, const ResultFiles& files);

}  // namespace faultline::cli
