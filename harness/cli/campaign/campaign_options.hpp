// CampaignOptions: the options of `campaign` and `sweep`, as they were typed.
#pragma once

#include <optional>
#include <string>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/command.hpp"
#include "harness/cli/jobs/job_file.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/campaign/plans/campaign_cells.hpp"

namespace faultline::cli {

struct CampaignOptions {
  PlanFlags flags;
  Request request;  // It is read from those when the command runs.
  MatrixOptions matrix;
  SearchOptions search;
  std::string seeds = "1-100";
  bool has_fresh_seeds = false;
  std::optional<std::string> time;
  std::optional<std::string> cpu;
  std::string shard = "0/1";
  std::optional<std::string> shared;
  bool only_surveys = false;
  JobOptions job;
  std::optional<std::string> directory;
  std::string results = kResultsRoot;
  ResultFileOptions files;
  CoverageOptions coverage;
  std::optional<std::string> run_limit;
  bool guided = false;
  std::optional<std::string> corpus;
  bool keep_going = false;
  bool keep_all = false;
  bool no_shrink = false;
  bool json = false;
  bool verbose = false;
  std::optional<std::string> known_failures;
  bool no_sweep = false;
  std::optional<std::string> scenario;  // Only `sweep` has one.

  void add_to(Command& command);             // Adds the options that both commands have.
  void check(const Command& command) const;  // Throws UsageError if they do not fit together.
  // Draws `count` seeds for "random", and changes the command as if they had been typed. Only a
  // workflow for GitHub keeps the word, since it is run many times. Throws UsageError.
  void draw_seeds(Command& command, std::uint64_t count);
  // Writing a job has no results, so it leaves the files of an earlier search as they are.
  ResultFileOptions wanted_files() const { return job.system ? ResultFileOptions() : files; }
};

}  // namespace faultline::cli
