#include "harness/search/sources/seed_search.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/search/engine/ingredients.hpp"
#include "harness/session/checkpoints.hpp"

namespace faultline {
namespace {

std::string name_of_steered(const RunFailure& failure) {
  return printable(failure.variant.empty() ? failure.line
                                           : fmt::format("{} ({})", failure.line, failure.variant));
}

}  // namespace

SeedSearch::SeedSearch(Draw draw, Options options, PointCoverage earlier)
    : draw_(std::move(draw)), options_(std::move(options)), points_(std::move(earlier)) {}

TestPlan SeedSearch::begin(std::size_t position, const Guidance& guidance) {
  const std::uint64_t seed = options_.seed_at(position);
  if (options_.steers) {
    for (FailureMemory::Run& run : recent_.begin(position)) failures_.add(std::move(run));
  }
  std::vector<std::string> avoided = failures_.choose(seed, triggers_);
  for (const std::string& name : failures_.failing_workloads()) {
    if (spares_failures_ && std::ranges::count(avoided, name) == 0) avoided.push_back(name);
  }
  TestPlan plan = draw_(seed, avoided);
  // Only a run of the API can avoid a call, and the summary counts the runs that avoid one.
  if (plan.workload != kApiWorkload && std::erase_if(avoided, is_about_api) > 0)
    plan = draw_(seed, avoided);
  const std::size_t first = position - position % options_.runs_per_start;
  if (first != position && !plan.start_seed && may_have_checkpoints(plan)) {
    plan.start_seed = options_.seed_at(first);
  }
  if (guidance) plan = guidance(plan);
  if (options_.wants_all_failures) plan.fail_fast = false;
  return plan;
}

Ingredients SeedSearch::end(std::size_t position, const TestPlan& plan,
                            const TrialOutcome& outcome) {
  add_points(outcome.points);
  if (!options_.steers) return {};
  Ingredients ingredients = outcome.ingredients;
  std::erase_if(ingredients,
                [&](const auto& each) { return !is_avoidable(each.first, plan.seed); });
  recent_.end(position, {signs_of(failures_of(plan, outcome.report())), ingredients});
  return ingredients;
}

void SeedSearch::remember(const RunFailures& failures, Ingredients ingredients) {
  if (options_.steers) failures_.add({signs_of(failures), std::move(ingredients)});
}

// An ingredient cannot be avoided if the user has given it, or if it is the only kind of fault.
bool SeedSearch::is_avoidable(const std::string& ingredient, std::uint64_t seed) {
  const auto [known, is_new] = avoidable_.try_emplace(ingredient, false);
  try {
    if (is_new) known->second = !insists_on(draw_(seed, {ingredient}), ingredient);
  } catch (const UsageError&) {  // There is no plan without it.
  }
  return known->second;
}

std::vector<std::string> SeedSearch::steerings() const {
  std::vector<std::string> lines;
  for (const auto& [sign, steering] : failures_.steerings()) {
    const std::string end = steering.is_in_vain ? "that did not help, and was given up"
                                                : fmt::format("the last of them avoided {}",
                                                              fmt::join(steering.avoided, ", "));
    lines.push_back(fmt::format("`{}`: {}; {}", name_of_steered(steering.failure),
                                counted(steering.runs, "run"), end));
  }
  for (const Triggers::Trigger& one : triggers_.all()) {
    const std::string name = name_of_steered(one.failure);
    lines.push_back(
        one.names.empty()
            ? fmt::format("`{}`: avoiding its trigger did not help, and was given up", name)
            : fmt::format("`{}`: {} of `api` avoided {}, and {} of them failed like this", name,
                          counted(one.runs, "run"), printable(one.names.front()), one.failed));
  }
  return lines;
}

std::vector<std::string> SeedSearch::take_new_steerings() {
  std::vector<std::string> lines;
  for (const auto& [sign, steering] : failures_.steerings()) {
    if (std::ranges::count(announced_, sign) > 0) continue;
    announced_.push_back(sign);
    lines.push_back(fmt::format("`{}` ends many runs, so most of the next ones avoid {}",
                                name_of_steered(steering.failure),
                                fmt::join(steering.avoided, ", ")));
  }
  for (; announced_triggers_ < triggers_.all().size(); ++announced_triggers_) {
    const Triggers::Trigger& one = triggers_.all()[announced_triggers_];
    if (one.names.empty()) continue;
    lines.push_back(
        printable(fmt::format("the call {} triggers `{}`, so most of the next runs avoid {}",
                              one.names.back().substr(kAvoidedCall.size()),
                              name_of_steered(one.failure), one.names.front())));
  }
  return lines;
}

}  // namespace faultline
