#include "harness/planning/plan_defaults.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/plan/dimensions.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/planning/walk_plans.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"

namespace faultline {
namespace {

// A target with a promise of its own is held to that, unless --consistency demands something else.
Result<std::string> workload_by_default(const TestPlan& plan, const Fields& given,
                                        const TargetEntry& target) {
  const auto named = [](std::string_view name) {
    return Result<std::string>(boost::system::in_place_value, name);
  };
  const bool is_usual = plan.consistency == TestPlan().consistency;
  if (!is_usual && check_isolation(plan.consistency)) return named("append");
  if (!is_usual || (given.contains("--consistency") && target.workload != nullptr)) {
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

bool has_varied_cluster(const TestPlan& plan, const Fields& given, const TargetEntry& target) {
  return varies_dimensions(plan, given) && target.enclose == nullptr && plan.versions.size() < 2;
}

int nodes_by_default(const TestPlan& plan, const Fields& given, const TargetEntry& target) {
  constexpr int kSmallCluster = 3;
  if (plan.has_steps() && target.nodes == 0) return std::max(kSmallCluster, target.min_nodes);
  if (!has_varied_cluster(plan, given, target)) {
    return target.nodes > 0 ? target.nodes : default_plan(plan, given, {}).nodes;
  }
  if (target.nodes > 0 && (target.min_nodes == 0 || is_first_run(plan))) return target.nodes;
  if (is_first_run(plan)) return std::max(kSmallCluster, target.min_nodes);
  return draw_nodes(plan, target.min_nodes > 0 ? target.min_nodes : kSmallCluster);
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
  Fields fields = flags_with(PlanOption::of_cluster);
  fields.insert({"--nodes", "--set"});
  TestPlan cluster = with_only(plan, fields);
  if (known.pool.nemeses.empty() || known.cluster != cluster || known.file != target.file) {
    Pool pool = pool_for(cluster);
    pool.has_transactions = is_of_transactions(plan.workload);
    pool.needs_time =
        has_stated_workload(plan) ||
        (target.recovery_bound && target.recovery_bound(cluster) > cluster.recovery_bound);
    known = {std::move(cluster), target.file, std::move(pool)};
  }
  return known.pool;
}

// All clients form one group that never leaves its key. Each further client on a key makes the
// check harder, so each node gets at most two unless the user wants more.
Result<void> keep_to_one_key(const Fields& typed, const Pool& pool, TestPlan& plan) {
  constexpr int kAllOps = 1'000'000;
  const TestPlan wanted = plan;
  if (!typed.contains("--concurrency"))
    plan.concurrency = std::min(plan.concurrency, std::max(2 * pool.nodes_with_clients, 3));
  plan.threads_per_key = plan.concurrency;
  plan.ops_per_key = kAllOps;
  const auto refusal = [](const std::string& option) {
    return Error{option + ": it needs several keys, but target.json has 'one_key'"};
  };
  if (typed.contains("--ops-per-key") && wanted.ops_per_key != kAllOps)
    return refusal("--ops-per-key");
  if (typed.contains("--threads-per-key") && wanted.threads_per_key != plan.concurrency)
    return refusal("--threads-per-key");
  // Where the nodes have data already, a run keeps apart from them by using other keys.
  if (!plan.data.empty()) return refusal("--data");
  if (has_own_nodes(plan.environment)) return refusal("--env " + plan.environment);
  return {};
}

// Returns a field that must be given besides `fields`, or an empty text if these make the plan.
std::string_view missing_field(const TestPlan& plan, const Fields& fields) {
  Result<TestPlan> made = complete_plan(plan, fields);
  // The steps of a walk follow from the other fields. A schedule that was made of one has none.
  if (made && made->is_walk() && plan.is_walk()) {
    made->scenario = plan.scenario;
    made->scenario_name = plan.scenario_name;
  }
  const std::string_view field = made ? first_difference(plan, *made) : "--workload";
  // No flag switches gentle kills off, but they are not the default if this one is given.
  if (field == "--gentle-kills" && !plan.kills_gently && !fields.contains("--power-failure") &&
      plan.power_failure != "none")
    return "--power-failure";
  // No flag can leave these to the workload. But the seed draws them only with the faults.
  const bool is_of_shape =
      field == "--key-count" || field == "--max-txn-length" || field == "--max-writes-per-key";
  return is_of_shape && with_only(plan, {std::string(field)}) == TestPlan() ? "--nemesis" : field;
}

}  // namespace

std::string default_environment(const TestPlan& plan, const TargetEntry& target) {
  if (target.has_images) return "virtual";
  if (!plan.compose.empty() || !plan.containers.empty()) return "containers";
  if (!target.usual_environment.empty()) return target.usual_environment;
  return target.program != nullptr ? "sim" : "local";
}

bool draws_workload(const TestPlan& plan, const Fields& given, const TargetEntry& target) {
  for (const std::string& flag : flags_with(PlanOption::of_workload)) {
    if (given.contains(flag)) return false;
  }
  return target.workloads.size() > 1 && has_varied_cluster(plan, given, target);
}

Result<TestPlan> complete_plan(const TestPlan& plan, Fields given) {
  const Fields typed = given;
  TestPlan result = with_only(plan, given);
  const Result<TargetEntry> found = find_target(result.target);
  const TargetEntry target = found ? *found : TargetEntry();
  if (!given.contains("--env")) result.environment = default_environment(result, target);
  if (!given.contains("--versions")) result.versions = default_versions(result, target);
  if (draws_workload(result, given, target) && !is_first_run(result)) {
    result.workload = draw_workload(result, target.workloads, target.api != nullptr);
  } else if (!given.contains("--workload")) {
    Result<std::string> workload = workload_by_default(result, given, target);
    if (!workload) return workload.error();
    result.workload = std::move(*workload);
  }
  if (!given.contains("--consistency")) {
    result.consistency = default_consistency(target, result.workload);
    const bool has_data = result.keep_data || !result.data.empty();
    if (has_data && !forbids_stale_reads(result)) result.consistency = TestPlan().consistency;
  }
  given.insert({"--env", "--versions", "--workload", "--consistency"});
  if (!given.contains("--nodes")) {
    const bool are_counted = has_own_nodes(result.environment) || has_compose_file(result, target);
    result.nodes =
        are_counted && plan.nodes > 0 ? plan.nodes : nodes_by_default(result, given, target);
    given.emplace("--nodes");
  }
  const Pool& pool = pool_of_cluster(result, target);
  if (result.has_steps()) {
    if (const auto fits = fit_to_scenario(target, pool, result, given); !fits) return fits.error();
  }
  result = default_plan(result, given, pool);
  if (!given.contains("--nemesis")) keep_damage_in_minority(result.nemeses);
  if (target.recovery_bound && !given.contains("--recovery-bound")) {
    result.recovery_bound = target.recovery_bound(result);
  }
  if (result.is_walk() && !result.has_steps()) {
    if (const auto added = add_walk(target, pool, given, result); !added) return added.error();
  }
  if (target.has_one_key) {
    if (const auto kept = keep_to_one_key(typed, pool, result); !kept) return kept.error();
  }
  return result;
}

Fields unusual_fields(const TestPlan& plan) {
  Fields fields{"--seed"};
  if (plan.kind() == RunKind::scenario) fields.emplace("--scenario");
  for (const std::string& field : flags_with(PlanOption::of_cluster)) {
    if (with_only(plan, {field}) != TestPlan()) fields.insert(field);
  }
  for (;;) {
    const std::string_view missing = missing_field(plan, fields);
    if (missing.empty()) break;
    // The seed may add settings to the given ones. Only --no-swarm keeps it from that.
    fields.emplace(fields.contains(missing) ? "--swarm" : missing);
  }
  // The faults are compared before the nodes are, but their default depends on the nodes.
  // Whether the run is a walk depends on later fields, too.
  for (const char* early : {"--nemesis", "--walk"}) {
    if (fields.erase(early) > 0 && !missing_field(plan, fields).empty()) fields.emplace(early);
  }
  return fields;
}

}  // namespace faultline
