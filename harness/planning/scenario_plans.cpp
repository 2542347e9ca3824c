#include "harness/planning/scenario_plans.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/own_fault_power.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/fault_steps.hpp"
#include "harness/scenario/player/message_rules.hpp"
#include "harness/scenario/player/player.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace scenario {

std::vector<std::string> nemeses_of(const Step& step, const TargetEntry& target, const Pool& pool) {
  if (step.verb == scenario::Verb::fault) return {plain_text(step.get("name"))};
  std::vector<std::string> names = words_of(verb_of(step).nemesis);
  if (!place_of(plain_text(step.get("at"))).empty()) names.emplace_back(kHoldNemesis);
  if (step.verb == scenario::Verb::await && is_about_messages(step))
    names.emplace_back(kMessageNemesis);
  if (step.verb == scenario::Verb::nemesis) {
    const FaultKind* const kind = fault_kind_of(Symbol::of(plain_text(step.get("function"))));
    if (kind != nullptr) names.emplace_back(kind->name);
    if (!drawn_kind_of(step).empty()) names.push_back(drawn_kind_of(step));
  }
  for (const Pool::Nemesis& one : pool.nemeses) {
    const bool is_of_operator =
        one.is_upkeep || std::ranges::count(target.own_faults, one.name) > 0;
    if (step.verb == scenario::Verb::maintain && is_of_operator) names.push_back(one.name);
  }
  return names;
}

namespace {

bool has_load_before_strike(const std::vector<Step>& steps) {
  return std::ranges::any_of(steps, [](const Step& step) {
    return step.verb == scenario::Verb::load ||
           (step.verb != scenario::Verb::trap && has_load_before_strike(step.steps));
  });
}

bool has_trap(const Scenario& scenario, const TestPlan& plan) {
  return plan.survey || std::ranges::count(scenario.steps, Verb::trap, &Step::verb) > 0;
}

// Returns how many operations the steps may have open at one node. A client has one at a time.
std::int64_t open_ops_of(const std::vector<Step>& steps, std::int64_t& left_open) {
  constexpr std::int64_t kMaxClients = 50;
  std::int64_t most = left_open;
  for (const Step& step : steps) {
    const bool is_call = step.verb.is_among({scenario::Verb::writes, scenario::Verb::read});
    const std::int64_t count =
        is_call ? count_in(step.get("count", step.verb == scenario::Verb::writes ? 3 : 1))->max : 0;
    if (step.has("expect")) most = std::max(most, left_open + count);
    if (!waits_for_outcome(step)) left_open += count;
    const std::int64_t before = left_open;
    if (step.verb != scenario::Verb::trap)
      most = std::max(most, open_ops_of(step.steps, left_open));
    if (step.verb == scenario::Verb::repeat)
      left_open += (left_open - before) * (count_in(step.get("times"))->max - 1);
    left_open = std::min(left_open, kMaxClients);
  }
  return std::min(std::max(most, left_open), kMaxClients);
}

// Every node needs clients. Some workloads let only the first client of a key write. So the groups
// begin at different nodes, or the loss of one node would end all writes.
void fit_clients(const Scenario& scenario, const Pool& pool, bool has_load, TestPlan& plan) {
  const int nodes = pool.nodes_with_clients > 0 ? pool.nodes_with_clients : plan.nodes;
  plan.threads_per_key = std::max(pool.min_threads_per_key, has_load ? 3 : 2);
  while (std::gcd(plan.threads_per_key, nodes) > 1) ++plan.threads_per_key;
  // A walk leaves many operations open, and does not mind if some cannot be sent.
  std::int64_t left_open = 0;
  auto needed = static_cast<int>(plan.is_walk() ? 1 : open_ops_of(scenario.steps, left_open));
  // A new leader gets two writes while its reads are still open.
  if (has_twin(scenario)) needed = std::max(needed, static_cast<int>(kMaxReadsOfWrites) + 2);
  const int groups = std::max(1, (needed + plan.threads_per_key - 1) / plan.threads_per_key);
  plan.concurrency = nodes * plan.threads_per_key * groups;
}

}  // namespace
}  // namespace scenario

bool needs_power_failures(const scenario::Scenario& scenario) {
  for (const scenario::Step* step : all_steps(scenario.steps)) {
    for (const Value& fault : step->get("fault").items()) {
      if (scenario::is_among(scenario::plain_text(fault), "power-before power-after")) return true;
    }
  }
  return std::ranges::count(scenario.needs, kPowerFailures) > 0;
}

// A survey and all its trials have the same plan, whatever their faults and sequels, so that they
// can share checkpoints.
std::vector<std::string> nemeses_of_steps(const TargetEntry& target, const Pool& pool,
                                          const TestPlan& plan) {
  const scenario::Scenario& read = *scenario::steps_of(plan);
  std::set<std::string> names;
  for (const scenario::Step* step : all_steps(read.steps)) {
    for (std::string& name : scenario::nemeses_of(*step, target, pool))
      names.insert(std::move(name));
  }
  if (scenario::has_trap(read, plan)) {
    const bool is_virtual = traits_of(plan.environment).emulates_kernel;
    names.insert({kPointNemesis, kKillNemesis});
    if (plan.nodes > 1) names.emplace("partition");
    if (is_virtual) names.emplace("stop");
    // A hold shows a race only if other threads have work meanwhile.
    if (is_virtual && scenario::has_load_before_strike(read.steps) &&
        std::ranges::count(plan.avoided, kHoldNemesis) == 0)
      names.emplace(kHoldNemesis);
  }
  if (names.empty()) names.emplace("none");
  return {names.begin(), names.end()};
}

Result<void> fit_to_scenario(const Request& request, const TargetEntry& target, const Pool& pool,
                             TestPlan& plan) {
  const auto& read = scenario::steps_of(plan);
  if (!read) return Error{"the scenario of the plan:" + read.error().message};
  bool has_load = false;
  bool has_snapshots = false;
  for (const scenario::Step* step : all_steps(read->steps)) {
    has_load |= step->verb == scenario::Verb::load;
    has_snapshots |= step->verb == scenario::Verb::await && step->has("snapshot");
  }
  for (const std::string& setting : target.snapshot.settings) {
    if (!has_snapshots || !choice_among(request.values.settings, setting).empty()) continue;
    std::erase(plan.settings, choice_among(plan.settings, setting));
    plan.settings.push_back(setting);
  }
  if (!request.has(&TestPlan::concurrency, &TestPlan::threads_per_key))
    scenario::fit_clients(*read, pool, has_load, plan);
  TestPlan fitted = plan;
  // A walk has drawn its faults, and whether its kills lose writes.
  const bool is_written = request.kind() == RunKind::scenario;
  if (is_written) fitted.nemeses = nemeses_of_steps(target, pool, plan);
  fitted.pins_clients = true;
  // A register forgets a lost write with the next one, and hides it if both have the same value.
  fitted.ops_per_key = !has_load && object_of(plan) == "register" ? 3 : 20;
  fitted.values = 20;
  fitted.time_limit = std::max(plan.time_limit, 3 * plan.recovery_bound);
  if (traits_of(plan.environment).emulates_kernel) {
    const bool has_trap = scenario::has_trap(*read, plan);
    fitted.kills_gently = has_trap && std::ranges::count(read->needs, kPowerFailures) == 0 &&
                          request.get(&TestPlan::power_failure).value_or("none") == "none";
    // Otherwise one file that is not synced would fail every scenario that kills a node.
    if (is_written && !needs_power_failures(*read) && !(has_trap && pool.loses_writes))
      fitted.power_failure = "none";
    // While TCP backs off, a heal would come later than the scenario says.
    fitted.resend_interval = kSecond / 5;
  }
  plan = with_only(plan, request.given, fitted);
  return {};
}

std::string missing_promise(const scenario::Scenario& scenario, const TestPlan& plan) {
  const TargetEntry target = require<UsageError>(find_target(plan.target));
  const Survival survival = target.survival.with(plan.settings);
  const Pool pool = pool_for(plan);
  const auto has_share = [](const Pool& of, const std::string& name) {
    const auto found = std::ranges::find(of.nemeses, name, &Pool::Nemesis::name);
    return found != of.nemeses.end() && found->share > 0;
  };
  const auto is_drawn = [&](const std::string& name) {
    // A slow disk needs no promise, although random runs draw it only for several nodes.
    if (name == kSlowDiskNemesis && traits_of(plan.environment).emulates_kernel)
      return pool.has_points;
    // Random changes leave two voters, and so need three nodes. A step may leave a single voter,
    // but not every system can grow again from one.
    if (name == "membership" && plan.nodes == 2 && target.min_nodes == 1) {
      TestPlan larger = plan;
      larger.nodes = 3;
      return has_share(pool_for(larger), name);
    }
    // The list of a pool lacks `message`, but a system that survives partitions survives that, too.
    return name == "none" || has_share(pool, name == kMessageNemesis ? "partition" : name);
  };
  for (const Hardship& hardship : hardships()) {
    const std::string& ingredient = hardship.ingredients.front();
    const bool is_needed = std::ranges::count(scenario.needs, hardship.name) > 0;
    if (is_needed && hardship.name == kMinorityDown && plan.nodes < 3)
      return "it needs three nodes";
    const bool lacks_it = hardship.name == kPartialPartitions ? !survival.promises(ingredient)
                                                              : survival.excludes(ingredient);
    if ((is_needed && lacks_it) ||
        (std::ranges::count(plan.nemeses, ingredient) > 0 && !is_drawn(ingredient)))
      return fmt::format("'survives' of the target lacks '{}'", hardship.name);
  }
  const auto other = std::ranges::find_if_not(plan.nemeses, is_drawn);
  if (other == plan.nemeses.end()) return "";
  return fmt::format("these nodes get the fault {} only if you name the scenario", *other);
}

}  // namespace faultline
