#include "harness/cli/seed_search.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cli/flag_values.hpp"
#include "harness/core/errors.hpp"

namespace faultline::cli {
namespace {

constexpr std::size_t kRunsPerStart = 16;

std::size_t block_of(const SearchOptions& options) {
  constexpr std::uint64_t kMaxRuns = 1'000'000;
  if (!options.runs_per_start) return kRunsPerStart;
  return parse_whole("--runs-per-start", *options.runs_per_start, 1, kMaxRuns);
}

std::size_t leaves_of(const SearchOptions& options, const std::vector<TestPlan>& tests) {
  constexpr std::uint64_t kMaxLeaves = 10'000;
  const std::size_t leaves = options.tree ? parse_whole("--tree", *options.tree, 0, kMaxLeaves) : 0;
  if (leaves == 0) return 0;
  std::string why = "it cannot be given with a schedule";
  for (const TestPlan& plan : tests) {
    why = why_no_leaves(plan);
    if (why.empty()) return leaves;
  }
  throw UsageError("--tree: " + why);
}

}  // namespace

void SearchOptions::add_to(Command& command) {
  command.add_value(
      "--runs-per-start", runs_per_start, "N",
      fmt::format("number of runs in --env virtual that share one start of the cluster "
                  "(default: {})",
                  kRunsPerStart));
  command.add_value("--tree", tree, "N",
                    "after each valid run in --env virtual, go back to its rare points and try N "
                    "other faults there (default: 0)");
  checkpoints.add_to(command);
}

std::string SearchOptions::arguments() const {
  return (runs_per_start ? " --runs-per-start " + *runs_per_start : "") +
         (tree ? " --tree " + *tree : "");
}

SeedSearch::SeedSearch(const SearchOptions& options, const std::vector<TestPlan>& tests,
                       std::size_t runs, std::size_t jobs)
    : applies_(std::ranges::any_of(tests, may_have_checkpoints)),
      block_(block_of(options)),
      leaves_(leaves_of(options, tests)),
      checkpoints_(memory_for(options, tests, runs), jobs) {}

// No start is saved that no other run could use.
std::uint64_t SeedSearch::memory_for(const SearchOptions& options,
                                     const std::vector<TestPlan>& tests, std::size_t runs) const {
  const bool shares = applies_ && runs > 1 && (block_ > 1 || tests.front().start_seed);
  const bool is_needed = shares || leaves_ > 0;
  if (!is_needed && !options.checkpoints.memory) return 0;
  const std::uint64_t bytes = options.checkpoints.max_bytes();  // It refuses a wrong value.
  return is_needed ? bytes : 0;
}

void SeedSearch::share_start(TestPlan& plan, std::uint64_t first_seed) const {
  if (!applies_ || plan.start_seed || plan.seed == first_seed) return;
  if (may_have_checkpoints(plan)) plan.start_seed = first_seed;
}

std::string SeedSearch::description() const {
  return applies_ ? fmt::format("--runs-per-start {} --tree {}", block_, leaves_) : "";
}

void SeedSearch::print_summary() const {
  const std::string summary = checkpoints_.summary();
  if (!summary.empty()) fmt::print("\ncheckpoints: {}\n", summary);
}

}  // namespace faultline::cli
