#include "harness/registry/api_targets.hpp"

#include <algorithm>

#include "harness/api/api_workload.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "targets/engine/api/transports.hpp"

namespace faultline {

TargetEntry with_api(
    TargetEntry entry,
    const std::function<std::shared_ptr<const folder::ApiDescription>()>& describe) {
  entry.api = describe;
  entry.make = [describe, usual = entry.make](TestPlan plan) {
    if (plan.workload == kApiWorkload) plan.settings = describe()->with_own_settings(plan.settings);
    return usual(plan);
  };
  const auto make = [describe](const TestPlan& plan) -> Result<std::unique_ptr<Workload>> {
    return api::make_api_workload(describe(), rng_for(plan, "api-calls"), plan.avoided,
                                  scenario::has_twin(plan));
  };
  entry.own_workloads.push_back({kApiWorkload, make});
  if (std::ranges::count(entry.workloads, kApiWorkload) == 0) {
    entry.workloads.emplace_back(kApiWorkload);
    entry.abilities.push_back({kApiWorkload, {kApiCall, f::kRead}});
  }
  entry.make_api_driver = [](const TargetEntry& target, const TestPlan& plan, const Parts& parts) {
    api::DriverSetup setup = driver_setup(target, plan, *parts.environment, *parts.target);
    setup.is_healed = [nemesis = parts.nemesis.get()] { return nemesis->healing().empty(); };
    return api::make_driver(std::move(setup), *parts.environment, *parts.target);
  };
  return entry;
}

std::shared_ptr<const api::TestedApi> api_of(const TestPlan& plan) {
  return given_target(plan.target).api();
}

api::DriverSetup driver_setup(const TargetEntry& entry, const TestPlan& plan,
                              Environment& environment, Target& target) {
  const std::shared_ptr<const folder::ApiDescription> description = entry.api();
  const auto allows = [&](const char* fault) {
    return std::ranges::count(plan.avoided, fault) == 0;
  };
  api::DriverSetup setup{description, transports_of(*description, environment, target)};
  if (const auto settings = Settings::parse(entry.name, entry.settings, plan.settings))
    setup.timeout = std::max(setup.timeout, description->timeout.in(*settings));
  setup.recovery_bound = plan.recovery_bound;
  setup.may_pause = !entry.survival.excludes(kMinorityDown) && allows("pause");
  setup.may_kill = !entry.survival.excludes(kKillNemesis) && allows(kKillNemesis);
  setup.takes_all_reads = plan.serializable;
  setup.ends_with_all = plan.all_lead;
  setup.tcp_backs_off = plan.resend_interval == 0;
  return setup;
}

}  // namespace faultline
