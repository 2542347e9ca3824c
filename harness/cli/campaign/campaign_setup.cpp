#include "harness/cli/campaign/campaign_setup.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/search/campaign/plans/swept_scenarios.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline::cli {
namespace {

// A random run gets about a four-hundredth of the budget, since many short runs with different
// options find more than a few long ones. Below the least limit, most of a run would be its start
// and its last checks. Returns 0 if there is no budget, or if the user has said how long runs are.
int syscall_limit_of(const CampaignOptions& options, const Cells& cells, std::uint64_t seed) {
  constexpr std::int64_t kSyscallsInSecond = 9'000;  // of CPU
  constexpr std::int64_t kRunsInBudget = 400;
  constexpr std::int64_t kLeast = 12'000;
  const Request& request = options.request;
  const auto is_real = [](const TestPlan& plan) {
    return traits_of(plan.environment).emulates_kernel;
  };
  if ((!options.time && !options.cpu) || options.guided || options.scenario ||
      !options.matrix.scenarios.empty() ||
      request.has(&TestPlan::walk, &TestPlan::time_limit, &TestPlan::syscall_limit) ||
      !std::ranges::all_of(plans_of(cells, seed), is_real))
    return 0;
  Duration budget = options.cpu ? parse_seconds("--cpu", *options.cpu, kSecond) : kNever;
  if (options.time) {
    const auto jobs = static_cast<Duration>(options.search.jobs_or(usable_cores()));
    budget = std::min(budget / jobs, parse_seconds("--for", *options.time, kSecond)) * jobs;
  }
  const std::int64_t limit =
      budget / kSecond * kSyscallsInSecond / kRunsInBudget / std::ssize(cells.cells);
  return static_cast<int>(std::clamp<std::int64_t>(limit, kLeast, 100'000'000));
}

}  // namespace

std::vector<TestPlan> plans_of(const Cells& cells, std::uint64_t seed) {
  std::vector<TestPlan> plans;
  for (const Cells::Cell& cell : cells.cells)
    plans.push_back(cell.swept ? cell.swept->plans.front() : plan_of_seed(cell.request, seed));
  return plans;
}

CampaignSetup setup_of(const CampaignOptions& options, const Cells& cells, std::uint64_t seed) {
  CampaignSetup setup;
  setup.directory = options.directory.value_or(fmt::format(
      "{}/campaigns/{}", options.results, format_time(std::chrono::system_clock::now())));
  // Without a limit of time, a seed always makes the same run, whatever the others have cost.
  const bool may_mix =
      options.request.has(&TestPlan::walk) ? options.guided : options.time || options.cpu;
  setup.syscall_limit = syscall_limit_of(options, cells, seed);
  for (const Cells::Cell& cell : cells.cells) {
    const Request request = setup.syscall_limit == 0
                                ? cell.request
                                : cell.request.with(&TestPlan::syscall_limit, setup.syscall_limit);
    setup.cells.emplace_back(std::bind_front(plan_of_seed, request));
    setup.timed_cells.emplace_back(std::bind_front(plan_of_seed, request.with(&TestPlan::walk, 0)));
    setup.mixes_kinds |= may_mix && setup.cells.back()(seed, {}).is_walk();
  }
  if (!options.no_sweep) setup.swept = swept_cells(cells, seed, options.known_failures.has_value());
  setup.search.runs_per_start = options.search.block_size();
  setup.search.steers = (options.keep_going || options.known_failures) &&
                        options.matrix.scenarios.empty() && may_steer(options.request);
  setup.search.wants_all_failures = options.known_failures.has_value();
  setup.keep_going = options.keep_going;
  setup.keep_all = options.keep_all;
  setup.plays_only_surveys = options.only_surveys;
  if (options.run_limit)
    setup.run_limit = parse_seconds("--run-limit", *options.run_limit, kSecond);
  if (options.cpu) setup.cpu_limit = parse_seconds("--cpu", *options.cpu, kSecond);
  return setup;
}

}  // namespace faultline::cli
