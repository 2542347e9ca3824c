// Puts the shards of a campaign or a sweep together, and shows the result. Used on the main thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/search/campaign/campaign_summary.hpp"

namespace faultline::cli {

struct MergeOptions {
  std::vector<std::string> directories;  // Each is a shard, or a folder of shards.
  std::optional<std::string> html;
  std::optional<std::string> untried;
  bool any_build = false;
  bool json = false;
  std::optional<std::string> known_failures;
  bool verbose = false;
};

// Throws UsageError or SystemError.
RunCounts merge_shards(const MergeOptions& options, const CodeCoverage& code,
                       const ResultFiles& files);

}  // namespace faultline::cli
