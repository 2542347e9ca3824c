#include "harness/recordings/scenario_file.hpp"

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {

std::string scenario_text(TestPlan plan, int runs) {
  plan.walk = 0;  // The file has the steps, so the seed need not draw them.
  scenario::Scenario file = require<UsageError>(scenario::steps_of(plan));
  file.runs = runs;
  Fields fields = unusual_fields(plan);
  fields.erase("--scenario");
  // A walk that is very short may lack the steps of some of its nemeses.
  for (const std::string& flag : flags_with(PlanOption::random_faults)) fields.erase(flag);
  fields.insert({"--target", "--nodes"});
  if (!plan.settings.empty()) fields.insert("--set");
  if (plan.warm_start) fields.insert("--warm-start");
  for (const std::string& word : shell_words(arguments(plan, fields))) {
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
