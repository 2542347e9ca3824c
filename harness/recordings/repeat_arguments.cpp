#include "harness/recordings/repeat_arguments.hpp"

#include <algorithm>
#include <string_view>

#include "harness/core/tested_command.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/plan_defaults.hpp"

namespace faultline {

std::string repeat_arguments(const TestPlan& plan) {
  return arguments(plan, unusual_fields(plan));
}

std::string unusual_options(const TestPlan& plan) {
  if (plan.target == kCommandTarget) return "";  // It has none of the options of `test`.
  Fields fields = unusual_fields(plan);
  for (const char* shown : {"--target", "--env", "--workload", "--seed"}) fields.erase(shown);
  for (const std::string& hidden : flags_with(PlanOption::of_search)) fields.erase(hidden);
  const std::string text = arguments(plan, fields);
  return text.substr(std::min(text.size(), std::string_view("test ").size()));
}

}  // namespace faultline
