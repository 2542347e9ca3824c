// Writes the job that runs a search in shards under Slurm, Kubernetes or GitHub Actions. Those
// systems do the scheduling. Each shard is the user's command with --shard and --shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/checkpoint_options.hpp"
#include "harness/cli/command.hpp"
#include "harness/plan/plan.hpp"

namespace faultline::cli {

struct JobOptions {
  std::optional<std::string> system;  // No job is written without it.
  std::string shards = "8";
  std::optional<std::string> image;
  std::optional<std::string> run_memory;

  void add_to(Command& command);
  // Throws UsageError if the command has options that need --write-job, or that cannot go with it.
  void check(const Command& command) const;
};

// These are the facts about a search that its command line does not tell.
struct SearchFacts {
  std::vector<TestPlan> plans;  // There is one for each combination.
  bool has_common_start = false;  // All shards need the same surveys, or the same fresh seeds.
  std::size_t jobs = 1;           // Each shard makes so many runs at a time.
  std::optional<CheckpointOptions> checkpoints = {};  // It is set if the runs may have any.
};

// Returns the text of the job, and tells the user on stderr what else it needs. Throws UsageError.
std::string job_file(const JobOptions& options, const Command& command, const SearchFacts& search);

}  // namespace faultline::cli
