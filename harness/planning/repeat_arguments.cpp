#include "harness/planning/repeat_arguments.hpp"

#include <algorithm>
#include <string_view>

#include "harness/core/tested_command.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/plan_defaults.hpp"

namespace faultline {
namespace {

// Without a request it is not known what was given. So this adds the options that change the
// system or its promise, unless a seed may have drawn them.
void add_unusual_promises(TestPlan plan, Request& request) {
  const Result<TestPlan> usual = complete_plan(request.with(&TestPlan::nodes, plan.nodes));
  for (const std::vector<std::string>& choices : pool_for(plan).settings)
    std::erase(plan.settings, choice_among(plan.settings, choices.front()));
  OptionSet unusual = usual ? differences(plan, *usual) : OptionSet();
  unusual &= options_with(PlanOption::of_system) &
             ~option_set(&TestPlan::latency, &TestPlan::power_failure, &TestPlan::settings);
  if (!plan.settings.empty()) unusual |= option_set(&TestPlan::settings);
  request = Request::of(plan, request.given | unusual);
}

}  // namespace

std::string repeat_arguments(const TestPlan& plan) {
  const auto gives = [&plan](const Request& request) {
    const Result<TestPlan> made = complete_plan(request);
    return made && *made == plan;
  };
  const OptionSet changed = differences(plan, TestPlan());
  // A search adds these to the plans that it has drawn.
  const OptionSet added =
      options_with(PlanOption::of_search) | option_set(&TestPlan::branches, &TestPlan::fail_fast);
  const Request request = Request::of(plan, plan.requested | (changed & added));
  if (plan.requested.any() && gives(request)) return arguments(request);
  OptionSet all = options_with(PlanOption::varies) | option_set(&TestPlan::latency);
  if (!plan.is_in_virtual_time()) all &= ~options_with(PlanOption::only_virtual);
  all |= changed | option_set(&TestPlan::target, &TestPlan::seed, &TestPlan::settings);
  // The seed draws the steps of a walk again, and those of a scenario decide on its faults.
  all &= plan.kind() == RunKind::scenario
             ? ~options_with(PlanOption::random_faults) | option_set(&TestPlan::swarm)
             : ~option_set(&TestPlan::scenario_name);
  Request whole = Request::of(plan, all);
  // A swarm would draw the settings that the plan lacks. It has no other effect here.
  if (plan.swarm && !gives(whole)) whole.set(&TestPlan::swarm, false);
  return arguments(whole);
}

std::string options_text(const TestPlan& plan) {
  if (plan.target == kCommandTarget) return "";  // It has none of the options of `test`.
  const OptionSet of_cluster = differences(plan, {}) & options_with(PlanOption::of_cluster);
  Request shown = Request::of(plan, plan.requested | of_cluster);
  if (plan.requested.none()) add_unusual_promises(plan, shown);
  shown.given &= ~options_with(PlanOption::of_search) &
                 ~option_set(&TestPlan::target, &TestPlan::environment, &TestPlan::workload,
                             &TestPlan::seed, &TestPlan::swarm);
  const std::string text = arguments(shown);
  return text.substr(std::min(text.size(), std::string_view("test ").size()));
}

}  // namespace faultline
