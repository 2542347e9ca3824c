#include "harness/search/shrink/draft.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/api/api.hpp"
#include "harness/core/errors.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/registry/registry.hpp"
#include "harness/scenario/language.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"

namespace faultline {
namespace {

// These shape the load and the timing. None of them is a part of what the system promises.
// clang-format off
constexpr PlanOption::Field kDispensableOptions[]{
    &TestPlan::latency, &TestPlan::rate, &TestPlan::resend_interval, &TestPlan::switches,
    &TestPlan::values, &TestPlan::ops_per_key, &TestPlan::key_count, &TestPlan::max_txn_length,
    &TestPlan::all_lead, &TestPlan::preferred, &TestPlan::max_writes_per_key,
    &TestPlan::first_strike};
// clang-format on

bool is_drawn(const std::string& setting, const TargetEntry& target) {
  const std::string name = setting.substr(0, setting.find('='));
  const auto found = std::ranges::find(target.settings, name, &Setting::name);
  return found != target.settings.end() && found->drawn;
}

// Fewer nodes need other clients, so these follow from the steps of one turn.
std::optional<Draft> with_fitted_clients(const Draft& draft, int nodes) {
  TestPlan plan = draft.options;
  plan.nodes = nodes;
  const OptionSet kept =
      draft.given & ~option_set(&TestPlan::concurrency, &TestPlan::threads_per_key);
  std::optional<Draft> fitted = Draft::of(plan, kept, draft.scenario);
  if (!fitted ||
      (nodes == draft.options.nodes && fitted->options.concurrency >= draft.options.concurrency))
    return std::nullopt;
  fitted->given = draft.given;
  fitted->turns = draft.turns;
  return fitted;
}

std::vector<int> smaller_clusters(const Draft& draft, const TargetEntry& target) {
  const TestPlan& plan = draft.options;
  const int fewest = target.min_nodes > 0 ? target.min_nodes : target.nodes > 0 ? plan.nodes : 3;
  std::vector<int> sizes;
  if (!plan.is_in_virtual_time() || destroys_data(draft.scenario.steps)) return sizes;
  for (const int nodes : {1, 3, 5}) {
    if (nodes >= fewest && nodes < plan.nodes) sizes.push_back(nodes);
  }
  return sizes;
}

}  // namespace

std::optional<Draft> Draft::of(const TestPlan& plan, OptionSet kept, scenario::Scenario scenario) {
  kept |=
      option_set(&TestPlan::scenario, &TestPlan::scenario_name, &TestPlan::swarm, &TestPlan::seed);
  Draft draft{plan, kept, std::move(scenario)};
  draft.options.swarm = false;
  draft.options.scenario_name = "regression";
  draft.scenario.about.clear();
  draft.scenario.situations.clear();
  std::optional<TestPlan> whole = draft.plan(plan.seed);
  if (!whole) return std::nullopt;
  draft.options = std::move(*whole);
  draft.given |= options_of_scenario();
  name_settings_of_bugs(draft.options);
  return draft;
}

Draft Draft::with_steps(StepList steps) const {
  Draft draft = *this;
  draft.scenario.steps = std::move(steps);
  return draft;
}

std::optional<TestPlan> Draft::plan(std::uint64_t seed) const {
  scenario::Scenario played = scenario;
  if (turns > 0) played.steps = in_loop(std::move(played.steps), turns);
  if (played.steps.empty()) return std::nullopt;
  TestPlan wanted = options;
  wanted.seed = seed;
  wanted.scenario = to_yaml(played);
  Result<TestPlan> whole = complete_plan(Request::of(wanted, given));
  if (!whole || find_obstacle(played, *whole)) return std::nullopt;
  whole->requested = {};  // Nobody has asked for most of these options.
  return std::move(*whole);
}

OptionSet options_of_scenario() {
  return ~options_with(PlanOption::random_faults) &
         ~option_set(&TestPlan::requires_waits, &TestPlan::survey, &TestPlan::start_seed,
                     &TestPlan::reseeds, &TestPlan::lost_messages, &TestPlan::trace,
                     &TestPlan::capture, &TestPlan::keep_data, &TestPlan::requirements,
                     &TestPlan::failed_with, &TestPlan::failed_in, &TestPlan::syscall_limit);
}

std::vector<Draft> with_one_option_less(const Draft& draft) {
  const TargetEntry target = require<UsageError>(find_target(draft.options.target));
  std::vector<Draft> all;
  std::vector<int> sizes = smaller_clusters(draft, target);
  sizes.push_back(draft.options.nodes);
  for (const int nodes : sizes) {
    if (auto smaller = with_fitted_clients(draft, nodes)) all.push_back(std::move(*smaller));
  }
  for (const std::string& setting : draft.options.settings) {
    if (is_drawn(setting, target)) std::erase(all.emplace_back(draft).options.settings, setting);
  }
  if (traits_of(draft.options.environment).emulates_kernel) {
    Draft gentle = draft;
    gentle.options.power_failure = "none";
    gentle.options.kills_gently = false;
    std::erase(gentle.scenario.needs, kPowerFailures);
    if (!needs_power_failures(gentle.scenario)) all.push_back(std::move(gentle));
  }
  for (const auto& field : kDispensableOptions) all.emplace_back(draft).given &= ~option_set(field);

  const std::optional<TestPlan> now = draft.plan(draft.options.seed);
  const bool is_promised = now && missing_promise(draft.scenario, *now).empty();
  std::erase_if(all, [&](const Draft& other) {
    const std::optional<TestPlan> plan = other.plan(draft.options.seed);
    if (!plan || plan == now) return true;
    const bool has_same_nodes = plan->nodes == draft.options.nodes;
    return (is_promised || !has_same_nodes) && !missing_promise(other.scenario, *plan).empty();
  });
  return all;
}

std::string cause_of(const Draft& draft) {
  using Kind = scenario::VerbForm::Kind;
  const TestPlan& plan = draft.options;
  std::set<std::string> parts;
  for (const scenario::Step* step : all_steps(draft.scenario.steps)) {
    const Kind kind = verb_of(*step).kind;
    if (kind == Kind::fault || kind == Kind::action) parts.insert(kind_of_step(*step));
    if (step->verb != scenario::Verb::call || !tests_api(plan)) continue;
    const std::shared_ptr<const api::TestedApi> described = api_of(plan);
    const auto call = std::ranges::find(described->calls, scenario::plain_text(step->get("value")),
                                        &api::Call::name);
    if (call != described->calls.end() && !call->is_read) parts.insert(kind_of_step(*step));
  }
  if (parts.empty()) return "";
  parts.insert(plan.bugs.begin(), plan.bugs.end());
  parts.insert(plan.versions.begin(), plan.versions.end());
  parts.insert(plan.settings.begin(), plan.settings.end());
  return fmt::format("{}: {}", plan.target, fmt::join(parts, ", "));
}

}  // namespace faultline
