// The options that `test --test-count` and `campaign` have in common.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/checkpoint_options.hpp"
#include "harness/cli/command.hpp"
#include "harness/plan/request.hpp"
#include "harness/search/engine/runner.hpp"
#include "harness/search/sources/seed_search.hpp"

namespace faultline::cli {

void add_known_failures_option(std::optional<std::string>& file, Command& command);

// All functions throw UsageError if an option has a wrong value. `tests` has one plan of each test
// whose runs a seed decides.
struct SearchOptions {
  CheckpointOptions checkpoints = {};
  std::optional<std::string> jobs = {};
  std::optional<std::string> runs_per_start = {};
  std::optional<std::string> tree = {};  // It is accepted for the scripts that have it.

  void add_to(Command& command);

  std::size_t block_size() const;
  std::size_t jobs_or(std::size_t standard) const;
  // Returns options with the memory for checkpoints, if each test has so many runs. It also prints
  // a note if --tree is given.
  RunnerOptions runner_options(const std::vector<TestPlan>& tests, std::size_t runs) const;
  // Returns those of the given options that change the runs, each after a space.
  std::string arguments() const;
  // Returns the options that decide on the runs, or an empty text if they have no effect there.
  std::string description(const std::vector<TestPlan>& tests) const;
};

// Returns whether a search may steer away from failures. It does not if the user has given the
// options that it would change.
bool may_steer(const Request& request);

// Says so if a given flag keeps the seeds from taking walks.
void print_why_no_walks(const Request& request, const TestPlan& plan);

// Prints what is new about checkpoints and steering to standard error. It calls `clear` before each
// line about steering.
void print_notes(
    Runner& runner, SeedSearch& search, const std::function<void()>& clear = [] {});
// Prints what the runs have cost, and how many of them went on from a checkpoint.
void print_costs(Runner& runner);
// Prints the lines of SeedSearch::steerings() under a heading, if there are any.
void print_steerings(const std::vector<std::string>& lines);

}  // namespace faultline::cli
