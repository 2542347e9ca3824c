#include "harness/plan/environment_traits.hpp"

#include "harness/plan/plan.hpp"

namespace faultline {

EnvironmentTraits traits_of(std::string_view environment) {
  if (environment == "sim") return {.runs_programs = false, .has_virtual_time = true};
  if (environment == "virtual") return {.has_virtual_time = true, .emulates_kernel = true};
  if (environment == "ssh") return {.is_remote = true};
  if (environment == "containers") return {.has_own_nodes = true};
  return {};
}

bool TestPlan::is_in_virtual_time() const {
  return traits_of(environment).has_virtual_time;
}

}  // namespace faultline
