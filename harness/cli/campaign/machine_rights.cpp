#include "harness/cli/campaign/machine_rights.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/environments/local/probes.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/session/virtual_recording.hpp"

namespace faultline::cli {

bool needs_rights(const TestPlan& plan) {
  const EnvironmentTraits traits = traits_of(plan.environment);
  return traits.runs_programs && !traits.is_remote && !traits.has_own_nodes;
}

void require_rights(std::span<const TestPlan> plans) {
  const auto is_virtual = [](const TestPlan& plan) {
    return traits_of(plan.environment).emulates_kernel;
  };
  if (std::ranges::any_of(plans, is_virtual)) return require<UsageError>(try_virtual_time());
  if (std::ranges::none_of(plans, needs_rights)) return;
  const local::Finding namespaces = local::probe_namespaces();
  if (!namespaces.works)
    throw UsageError(fmt::format("{}; {}", namespaces.detail, namespaces.remedy));
}

}  // namespace faultline::cli
