#include "harness/session/repeat_arguments.hpp"

#include <algorithm>
#include <string_view>

#include "harness/core/tested_command.hpp"
#include "harness/registry/plan_defaults.hpp"

namespace faultline {

std::string repeat_arguments(const TestPlan& plan) {
  return arguments(plan, unusual_fields(plan));
}

std::string unusual_options(const TestPlan& plan) {
  if (plan.target == kCommandTarget) return "";  // It has none of the options of `test`.
  Fields fields = unusual_fields(plan);
  for (const char* shown : {"--target", "--env", "--workload", "--seed"}) fields.erase(shown);
  // Like the seed, these only say where the search went.
  for (const char* hidden : {"--prefer", "--avoid", "--start-seed"}) fields.erase(hidden);
  const std::string text = arguments(plan, fields);
  return text.substr(std::min(text.size(), std::string_view("test ").size()));
}

}  // namespace faultline
