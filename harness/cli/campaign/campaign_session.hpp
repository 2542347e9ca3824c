// Carries out a campaign or a sweep from its options, and shows it. A sweep is a campaign with one
// combination and no random runs. Used on the main thread.
#pragma once

#include <optional>
#include <string>

#include "harness/cli/command.hpp"
#include "harness/cli/outcome.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/campaign/plans/campaign_cells.hpp"

namespace faultline::cli {

struct CampaignOptions {
  PlanOptions plan;
  MatrixOptions matrix;
  SearchOptions search;
  std::string seeds = "1-100";
  std::optional<std::string> time;
  std::optional<std::string> cpu;
  std::string shard = "0/1";
  std::optional<std::string> directory;
  std::string results = kResultsRoot;
  ResultFileOptions files;
  std::optional<std::string> run_limit;
  bool guided = false;
  std::optional<std::string> corpus;
  bool keep_going = false;
  bool keep_all = false;
  bool json = false;
  std::optional<std::string> known_failures;
  bool no_sweep = false;
  std::optional<std::string> scenario;  // Only `sweep` has one.

  void add_to(Command& command);  // Adds the options that both commands have.
};

// Throws UsageError or SystemError.
Outcome run_campaign(const CampaignOptions& options, const Command& command,
                     const ResultFiles& files);

}  // namespace faultline::cli
