#include "harness/cli/search_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/plan/draw.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/spellings.hpp"

namespace faultline::cli {
namespace {

constexpr std::size_t kRunsPerStart = 16;

}  // namespace

void SearchOptions::add_to(Command& command) {
  command.add_value("--jobs", jobs, "N",
                    "runs at a time (default: one per core; in real time test does one at a time, "
                    "and campaign gives each node a core)");
  command.add_value(
      "--runs-per-start", runs_per_start, "N",
      fmt::format("number of runs in --env virtual that share one start of the cluster "
                  "(default: {})",
                  kRunsPerStart));
  command.add_value("--tree", tree, "N", "ignored; accepted for compatibility").group = "";
  checkpoints.add_to(command);
}

std::size_t SearchOptions::block_size() const {
  constexpr std::uint64_t kMaxRuns = 1'000'000;
  return runs_per_start ? parse_whole("--runs-per-start", *runs_per_start, 1, kMaxRuns)
                        : kRunsPerStart;
}

std::size_t SearchOptions::jobs_or(std::size_t standard) const {
  constexpr std::uint64_t kMaxJobs = 1000;
  return jobs ? parse_whole("--jobs", *jobs, 1, kMaxJobs) : standard;
}

RunnerOptions SearchOptions::runner_options(const std::vector<TestPlan>& tests,
                                            std::size_t runs) const {
  constexpr std::uint64_t kMaxLeaves = 10'000;
  if (tree && parse_whole("--tree", *tree, 0, kMaxLeaves) > 0) {
    fmt::print(stderr, "note: --tree has no effect any more, since more seeds find bugs sooner\n");
  }
  // No start is saved that no other run could use.
  const bool has_blocks = block_size() > 1;
  const bool shares = runs > 1 && std::ranges::any_of(tests, may_have_checkpoints) &&
                      (has_blocks || tests.front().start_seed);
  const std::uint64_t bytes = shares || checkpoints.memory ? checkpoints.max_bytes() : 0;
  return {.checkpoint_bytes = shares ? bytes : 0};
}

std::string SearchOptions::arguments() const {
  return runs_per_start ? " --runs-per-start " + *runs_per_start : "";
}

std::string SearchOptions::description(const std::vector<TestPlan>& tests) const {
  if (std::ranges::none_of(tests, may_have_checkpoints)) return {};
  // Journals of earlier versions have this form, and can be merged with ours.
  return fmt::format("--runs-per-start {} --tree 0", block_size());
}

bool may_steer(const Request& request) {
  return !request.has(&TestPlan::avoided, &TestPlan::preferred);
}

void print_why_no_walks(const Request& request, const TestPlan& plan) {
  const std::vector<std::string> flags = flags_of(request, options_with(PlanOption::timed));
  if (flags.empty() || request.has(&TestPlan::walk) || !varies_dimensions(request, plan)) return;
  fmt::print("note: because of {}, the seeds make timed runs instead of walks\n", flags.front());
}

void print_notes(Runner& runner, SeedSearch& search, const std::function<void()>& clear) {
  runner.checkpoints().print_notes();
  for (const std::string& line : search.take_new_steerings()) {
    clear();
    fmt::print(stderr, "note: {}\n", line);
  }
}

void print_steerings(const std::vector<std::string>& lines) {
  if (!lines.empty()) fmt::print("\nsteered away from frequent failures\n");
  for (const std::string& line : lines) fmt::print("  {}\n", line);
}

void print_costs(Runner& runner) {
  const std::string summary = runner.checkpoints().summary();
  if (!summary.empty()) fmt::print("\ncheckpoints: {}\n", summary);
  fmt::print("\ncost: {}\n", runner.cost().text());
}

void add_known_failures_option(std::optional<std::string>& file, Command& command) {
  command.add_value("--known-failures", file, "FILE",
                    "accept the failures in this file, one per line; each new "
                    "failure is printed with the line that accepts it");
}

}  // namespace faultline::cli
