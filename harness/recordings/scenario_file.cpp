#include "harness/recordings/scenario_file.hpp"

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

// The file has what is tested, and the options that differ from what the steps imply. One of these
// may change the default of another, as the recovery bound does that of the time limit.
Request request_of_file(const TestPlan& plan) {
  OptionSet options =
      (differences(plan, TestPlan()) &
       (options_with(PlanOption::of_cluster) |
        option_set(&TestPlan::machines, &TestPlan::settings, &TestPlan::warm_start))) |
      option_set(&TestPlan::target, &TestPlan::nodes, &TestPlan::seed, &TestPlan::scenario);
  // A walk that is very short may lack the steps of some of its nemeses.
  const OptionSet unsaid =
      options_with(PlanOption::random_faults) | option_set(&TestPlan::scenario_name);
  for (OptionSet before; options != before;) {
    before = options;
    const Result<TestPlan> implied = complete_plan(with_older_meaning(Request::of(plan, options)));
    options |= implied ? differences(plan, *implied) & ~unsaid : option_set(&TestPlan::workload);
    // Only --no-swarm keeps the seed from adding settings.
    if (implied && implied->settings.size() > plan.settings.size() && !plan.settings.empty())
      options |= option_set(&TestPlan::swarm);
  }
  return Request::of(plan, options);
}

}  // namespace

std::string scenario_text(TestPlan plan, int runs) {
  plan.walk = 0;  // The file has the steps, so the seed need not draw them.
  plan.swarm = false;
  scenario::Scenario file = require<UsageError>(scenario::steps_of(plan));
  file.runs = runs;
  for (const std::string& word : shell_words(arguments(request_of_file(plan)))) {
    if (word.starts_with("--")) {
      file.options.push_back({word.substr(2), "true"});
    } else if (!file.options.empty()) {
      file.options.back().value = word;
    }
  }
  return to_yaml(file);
}

bool plays_walk(const TestPlan& plan) {
  if (!plan.has_steps()) return false;
  const auto& read = scenario::steps_of(plan);
  return read && read->is_lenient;
}

}  // namespace faultline
