#include "harness/planning/plan_defaults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/plan/draw.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/planning/walk_plans.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"

namespace faultline {
namespace {

// A target with a promise of its own is held to that, unless --consistency demands something else.
Result<std::string> workload_by_default(const Request& request, const TestPlan& plan,
                                        const TargetEntry& target) {
  const auto named = [](std::string_view name) {
    return Result<std::string>(boost::system::in_place_value, name);
  };
  const bool is_usual = plan.consistency == TestPlan().consistency;
  if (!is_usual && check_isolation(plan.consistency)) return named("append");
  if (!is_usual || (request.has(&TestPlan::consistency) && target.workload != nullptr)) {
    return named("rw-register");
  }
  for (const Bug& bug : target.bugs) {
    const bool is_on = std::ranges::count(plan.bugs, bug.name) > 0;
    if (is_on && !bug.workload.empty()) return named(bug.workload);
  }
  Result<std::string> usual =
      target.workload != nullptr ? target.workload(plan) : named(plan.workload);
  if (!usual || *usual != kApiWorkload || !target.api || !has_foreign_nodes(plan)) return usual;
  if (target.workloads.size() > 1) return named(target.workloads[1]);
  return Error{
      "random calls of the API may destroy the data of these nodes; pass --workload api to allow "
      "that"};
}

bool has_varied_cluster(const Request& request, const TestPlan& plan, const TargetEntry& target) {
  return varies_dimensions(request, plan) && target.enclose == nullptr && plan.versions.size() < 2;
}

int nodes_by_default(const Request& request, const TestPlan& plan, const TargetEntry& target) {
  constexpr int kSmallCluster = 3;
  const bool is_varied = has_varied_cluster(request, plan, target);
  if (target.nodes > 0 && (!is_varied || target.min_nodes == 0)) return target.nodes;
  if (request.kind() == RunKind::scenario) return std::max(kSmallCluster, target.min_nodes);
  if (!is_varied && varies_dimensions(request, plan)) return plan.nodes;
  return draw_nodes(request, plan, target.min_nodes > 0 ? target.min_nodes : kSmallCluster);
}

// Decides all that the pool depends on.
Result<void> choose_cluster(const Request& request, const TargetEntry& target, TestPlan& plan) {
  if (!request.has(&TestPlan::environment)) plan.environment = default_environment(plan, target);
  if (!request.has(&TestPlan::versions)) plan.versions = default_versions(plan, target);
  if (draws_workload(request, plan, target)) {
    plan.workload = draw_workload(plan, target.workloads, target.api != nullptr);
  } else if (!request.has(&TestPlan::workload)) {
    Result<std::string> workload = workload_by_default(request, plan, target);
    if (!workload) return workload.error();
    plan.workload = std::move(*workload);
  }
  if (!request.has(&TestPlan::consistency)) {
    plan.consistency = default_consistency(target, plan.workload);
    const bool has_data = plan.keep_data || !plan.data.empty();
    if (has_data && !forbids_stale_reads(plan)) plan.consistency = TestPlan().consistency;
  }
  if (!request.has(&TestPlan::nodes)) plan.nodes = nodes_by_default(request, plan, target);
  if (request.counts_clients_per_node) plan.concurrency *= plan.nodes;
  if (plan.concurrency <= kMostProcesses) return {};
  return Error{
      fmt::format("--concurrency {}n: expected a number of processes, at most {} with {} nodes",
                  request.values.concurrency, kMostProcesses, plan.nodes)};
}

// pool_for() makes an environment, a target and every nemesis. All who complete or print the plan
// of a run ask about the same cluster, so the latest answer is kept.
const Pool& pool_of_cluster(const TestPlan& plan, const TargetEntry& target) {
  struct Known {
    TestPlan cluster;
    std::string file;
    Pool pool;
  };
  thread_local Known known;
  TestPlan cluster =
      with_only(plan, options_with(PlanOption::of_cluster) |
                          option_set(&TestPlan::machines, &TestPlan::nodes, &TestPlan::settings));
  if (known.pool.nemeses.empty() || known.cluster != cluster || known.file != target.file) {
    Pool pool = pool_for(cluster);
    pool.has_transactions = is_of_transactions(plan.workload);
    pool.needs_time =
        has_stated_workload(plan) ||
        (target.recovery_bound && target.recovery_bound(cluster) > cluster.recovery_bound);
    known = {std::move(cluster), target.file, std::move(pool)};
  }
  // The settings depend on the kind of run. The pool of an unknown environment stays empty.
  if (!known.pool.nemeses.empty()) known.pool.settings = drawn_settings_of(target, plan);
  return known.pool;
}

// All clients form one group that never leaves its key. Each further client on a key makes the
// check harder, so each node gets at most two unless the user wants more.
Result<void> keep_to_one_key(const Request& request, const Pool& pool, TestPlan& plan) {
  constexpr int kAllOps = 1'000'000;
  const TestPlan wanted = plan;
  if (!request.has(&TestPlan::concurrency))
    plan.concurrency = std::min(plan.concurrency, std::max(2 * pool.nodes_with_clients, 3));
  plan.threads_per_key = plan.concurrency;
  plan.ops_per_key = kAllOps;
  const auto refusal = [](const std::string& option) {
    return Error{option + ": it needs several keys, but target.json has 'one_key'"};
  };
  if (request.has(&TestPlan::ops_per_key) && wanted.ops_per_key != kAllOps)
    return refusal("--ops-per-key");
  if (request.has(&TestPlan::threads_per_key) && wanted.threads_per_key != plan.concurrency)
    return refusal("--threads-per-key");
  // Where the nodes have data already, a run keeps apart from them by using other keys.
  if (!plan.data.empty()) return refusal("--data");
  if (has_own_nodes(plan.environment)) return refusal("--env " + plan.environment);
  return {};
}

}  // namespace

std::string default_environment(const TestPlan& plan, const TargetEntry& target) {
  if (target.has_images) return "virtual";
  if (!plan.compose.empty() || !plan.containers.empty()) return "containers";
  if (!target.usual_environment.empty()) return target.usual_environment;
  return target.program != nullptr ? "sim" : "local";
}

bool draws_workload(const Request& request, const TestPlan& plan, const TargetEntry& target) {
  return (request.given & options_with(PlanOption::of_workload)).none() &&
         target.workloads.size() > 1 && has_varied_cluster(request, plan, target);
}

Result<TestPlan> complete_plan(const Request& request) {
  TestPlan plan = request.values;
  plan.requested = request.given | option_set(&TestPlan::seed);
  const Result<TargetEntry> found = find_target(plan.target);
  const TargetEntry target = found ? *found : TargetEntry();
  Result<void> fits = choose_cluster(request, target, plan);
  if (!fits) return fits.error();
  const Pool& pool = pool_of_cluster(plan, target);
  draw_options(request, pool, plan);
  if (!request.has(&TestPlan::nemeses)) keep_damage_in_minority(plan.nemeses);
  if (target.recovery_bound && !request.has(&TestPlan::recovery_bound))
    plan.recovery_bound = target.recovery_bound(plan);
  if (plan.has_steps()) {
    fits = fit_to_scenario(request, target, pool, plan);
  } else if (plan.is_walk()) {
    fits = add_walk(request, target, pool, plan);
  }
  if (fits && target.has_one_key) fits = keep_to_one_key(request, pool, plan);
  if (!fits) return fits.error();
  return plan;
}

}  // namespace faultline
