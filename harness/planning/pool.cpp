// Finds out what the seed can draw for a target in an environment.
#include <fmt/format.h>

#include <algorithm>

#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/planning/walk_plans.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "nemeses/lag.hpp"
#include "nemeses/maintenance.hpp"
#include "nemeses/message.hpp"
#include "nemeses/node_fault.hpp"
#include "nemeses/own_fault.hpp"
#include "nemeses/point/point_nemesis.hpp"
#include "nemeses/stall.hpp"
#include "nemeses/victims.hpp"

namespace faultline {

std::vector<std::vector<std::string>> drawn_settings_of(const TargetEntry& target,
                                                        const TestPlan& plan) {
  std::vector<std::vector<std::string>> all;
  for (const Setting& setting : target.settings) {
    if (!setting.drawn || (!setting.in_scenarios && plan.kind() == RunKind::scenario)) continue;
    std::vector<std::string>& choices = all.emplace_back();
    for (const std::string_view value : setting.values) {
      choices.push_back(fmt::format("{}={}", setting.name, value));
    }
  }
  return all;
}

// Our own programs give their messages in the neutral form only in the simulator.
bool has_readable_protocol(const TargetEntry& target, const TestPlan& plan) {
  return target.protocol != nullptr &&
         (target.program == nullptr || !traits_of(plan.environment).runs_programs);
}

bool is_upkeep(const NemesisEntry& nemesis) {
  return nemesis.make == make_compaction || nemesis.make == make_defragmentation;
}

bool is_own_fault(const TargetEntry& target, std::string_view name) {
  return std::ranges::count(target.own_faults, name) > 0 && !has_built_in_nemesis(name);
}

Pool pool_for(const TestPlan& plan) {
  Pool pool;
  // A target's own workload may reserve a client, as test commands do.
  const WorkloadEntry* const workload = find_workload(plan.workload);
  pool.min_threads_per_key = workload != nullptr ? workload->min_threads_per_key : 3;
  const auto environment_entry =
      std::ranges::find(environments(), plan.environment, &EnvironmentEntry::name);
  const auto target_entry = find_target(plan.target);
  if (environment_entry == environments().end() || !target_entry) return pool;
  pool.has_protocol = has_readable_protocol(*target_entry, plan);
  const auto environment = environment_entry->make(plan);
  const auto target = target_entry->make(plan);
  if (!target) return pool;
  const NemesisContext context = nemesis_context(*environment, **target);
  // Nodes that others started have data of their owners, and machines may lack what some faults
  // need.
  const bool is_ours = !has_foreign_nodes(plan);
  const std::vector<std::string> usual = TestPlan().nemeses;
  // Pauses find lost leases: time then passes for some nodes and not for others.
  const std::string object = object_of(plan);
  const bool hangs_on_leases = object == "service" || object == "lock" || object == "election";
  for (const NemesisEntry& entry : nemeses()) {
    if (is_own_fault(*target_entry, entry.name)) continue;
    // Test commands may ask for a time without faults, and holds last for the whole run.
    if (entry.name == kHoldNemesis) {
      pool.has_holds = workload != nullptr;
      continue;
    }
    if (entry.make == make_point) {
      // Nodes that Maelstrom's protocol drives have no connections. Lists of members are judged by
      // which nodes are dead or paused, which takes the usual faults. Upgrades need most turns.
      pool.has_points = target_entry->enclose == nullptr && object != "members" &&
                        plan.versions.size() < 2 && !context.victims().empty() &&
                        entry.make(context).has_value();
      continue;
    }
    if (entry.name == kSlowDiskNemesis && !pool.has_points) continue;  // `point` comes earlier.
    // The simulator reorders messages anyway, and has `stall` only if it is asked for.
    if (entry.make == make_stall && !traits_of(plan.environment).runs_programs) continue;
    if (std::ssize(context.victims()) < entry.min_nodes) continue;
    if (const auto own = own_fault_named(context, entry.name); own && !own->is_default) continue;
    if (entry.make != nullptr && may_be_drawn(entry, plan) && entry.make(context)) {
      const bool is_usual = std::ranges::find(usual, entry.name) != usual.end();
      // In virtual time thousands of writes take minutes.
      const bool is_costly = traits_of(plan.environment).emulates_kernel && entry.make == make_lag;
      int weight = hangs_on_leases && entry.make == make_pause ? 3 : 1;
      if (object == "store" && is_upkeep(entry)) weight = 4;  // only its clients read old revisions
      const int share = is_ours || is_usual ? (is_costly ? 1 : weight * entry.share) : 0;
      pool.nemeses.push_back({std::string(entry.name), entry.percent, share, is_upkeep(entry)});
    }
  }
  for (const std::string& name : target_entry->own_faults) {
    if (!make_own_fault(context, name) || !own_fault_named(context, name)->is_default) continue;
    pool.nemeses.push_back({name, NemesisEntry().percent, is_ours ? 3 : 0});
  }
  pool.walk_abilities = walk_abilities_of(*target_entry, plan, *environment, **target);
  pool.has_messages = pool.has_points && context.victims().size() > 1 && make_message(context);
  pool.has_own_load = has_stated_workload(plan);
  pool.has_api = tests_api(plan);
  pool.nodes_with_clients = (*target)->layout(plan.nodes).nodes_with_clients;
  const auto members = (*target)->membership(*environment);
  pool.hands_over = members != nullptr && members->can(MembershipPower::Change::lead);
  // Its last comparisons pause and kill nodes, which their owners must have asked for.
  if (pool.has_api) pool.hands_over = is_ours;
  pool.settings = drawn_settings_of(*target_entry, plan);
  return fitted_to(target_entry->survival.with(plan.settings), std::move(pool));
}

}  // namespace faultline
