#include "harness/plan/swarm.hpp"

#include <algorithm>

#include "harness/core/avoided.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/core/rng.hpp"
#include "harness/plan/dimensions.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/fault_mix.hpp"
#include "harness/plan/odds.hpp"

namespace faultline {
namespace {

// Real programs draw settings only in virtual time, where a failure can be repeated. The first run
// that somebody makes has the defaults, and so have runs with --no-swarm or --set none.
void add_drawn_settings(const Fields& given, const Pool& pool, TestPlan& plan) {
  if (!traits_of(plan.environment).emulates_kernel || is_first_run(plan)) return;
  if (given.contains("--swarm") || (given.contains("--set") && plan.settings.empty())) return;
  for (const std::vector<std::string>& choices : pool.settings) {
    const std::string name = choices.front().substr(0, choices.front().find('=') + 1);
    const auto names_it = [&name](const std::string& one) { return one.starts_with(name); };
    if (std::ranges::any_of(plan.settings, names_it)) continue;
    plan.settings.push_back(Rng(plan.seed).split("settings").split(name).pick(choices));
  }
}

// Returns the pool without what the plan avoids. One kind of fault is always left, and one choice
// of each setting.
Pool without_avoided(Pool pool, const TestPlan& plan, const Fields& given) {
  for (const std::string& name : plan.avoided) {
    const bool leaves_fault = std::ranges::any_of(pool.nemeses, [&](const Pool::Nemesis& one) {
      return one.name != name && !one.is_upkeep && one.share > 0 && one.percent > 0;
    });
    if (leaves_fault && draws_nemeses(plan, given)) {
      std::erase_if(pool.nemeses, [&](const Pool::Nemesis& one) { return one.name == name; });
    }
    if (name == kPointNemesis) pool.has_points = false;
    if (name == kMessageNemesis) pool.has_messages = false;
    if (name == kHoldNemesis) pool.has_holds = false;
    if (name == kAvoidedLoss) pool.loses_writes = false;
    for (std::vector<std::string>& choices : pool.settings) {
      if (choices.size() > 1) std::erase(choices, name);
    }
  }
  return pool;
}

// By default two keys are in use at a time, and each has a client of every node. A small cluster
// gets more clients than that, so that two of them contend for a key at the same node.
void set_plain_load(const Fields& given, const Pool& pool, TestPlan& plan) {
  // In real time a minute costs a minute, so more should happen in it. In virtual time each
  // operation costs time, that of a real program most.
  if (!given.contains("--rate") && !plan.is_in_virtual_time()) plan.rate = 500;
  if (!given.contains("--rate") && traits_of(plan.environment).emulates_kernel) plan.rate = 100;
  constexpr int kMinGroup = 3;
  const int group = std::max({plan.nodes, kMinGroup, pool.min_threads_per_key});
  if (!given.contains("--concurrency")) plan.concurrency = 2 * group;
  if (!given.contains("--threads-per-key")) {
    plan.threads_per_key = std::min(group, plan.concurrency);
    while (plan.concurrency % plan.threads_per_key != 0) ++plan.threads_per_key;
  } else if (!given.contains("--concurrency")) {
    while (plan.concurrency % plan.threads_per_key != 0) ++plan.concurrency;
  }
}

// A walk decides by itself when clients work and when faults come, and each node needs clients.
bool may_walk(const TestPlan& plan, const Fields& given, const Pool& pool) {
  const int nodes = std::max(pool.nodes_with_clients, 1);
  return !pool.has_own_load && !given.contains("--walk") && flag_of_timed_runs(given).empty() &&
         (!given.contains("--concurrency") || plan.concurrency % nodes == 0);
}

}  // namespace

TestPlan default_plan(const TestPlan& plan, const Fields& given, const Pool& whole_pool) {
  TestPlan result = with_only(plan, given);
  const bool is_simulated = !traits_of(result.environment).runs_programs;
  if (!given.contains("--swarm")) result.swarm = is_simulated && result.kind() == RunKind::timed;
  const Pool pool = without_avoided(whole_pool, result, given);
  const bool may_lose_writes =
      traits_of(result.environment).emulates_kernel && !given.contains("--power-failure");
  if (may_lose_writes && !pool.loses_writes) result.power_failure = "none";
  if (!given.contains("--all-lead")) result.all_lead = is_simulated || pool.hands_over;
  if (!given.contains("--agreement")) result.agreement = is_simulated;
  if (!given.contains("--protocol"))
    result.protocol = whole_pool.has_protocol && result.is_in_virtual_time();
  if (!given.contains("--point-kinds"))
    result.point_kinds = traits_of(result.environment).emulates_kernel;
  if (!given.contains("--lean")) result.lean = traits_of(result.environment).emulates_kernel;
  if (!given.contains("--warm-start")) result.warm_start = result.lean;
  const bool is_varied =
      whole_pool.has_points && varies_dimensions(result, given) && !is_first_run(result);
  // A round that compares answers costs as much as several others.
  if (is_varied && may_walk(result, given, pool))
    result.walk = pool.has_api ? kRoundsOfWalk / 3 : kRoundsOfWalk;
  if (is_varied && !result.is_walk() && !given.contains("--sequences"))
    result.sequences = kUsualSequences;
  if (!given.contains("--nemesis"))
    result.nemeses = draw_fault_mix(result, given, pool, is_varied || result.is_walk());
  if (result.swarm) {
    draw_swarm(given, pool, result);
  } else {
    set_plain_load(given, pool, result);
    if (is_varied) draw_dimensions(given, pool, result);
    add_drawn_settings(given, pool, result);
  }
  if (result.versions.size() > 1 && !given.contains("--nemesis")) {
    result.nemeses.emplace_back(kUpgradeNemesis);
  }
  // A timed run without faults shows nothing, so a short one has shorter intervals.
  if (!given.contains("--nemesis-interval") && !result.is_walk()) {
    constexpr int kFaultsOfShortRun = 6;        // on average
    result.nemesis_interval =
        std::clamp(result.time_limit / kFaultsOfShortRun, kMillisecond, result.nemesis_interval);
  }
  return result;
}

std::string_view flag_of_timed_runs(const Fields& given) {
  for (const std::string_view flag :
       {"--rate", "--burst", "--sequences", "--require", "--branches", "--nemesis-interval",
        "--time-limit", "--threads-per-key", "--data", "--keep-data", "--prefer"}) {
    if (given.contains(flag)) return flag;
  }
  return {};
}

bool draws_nemeses(const TestPlan& plan, const Fields& given) {
  if (given.contains("--nemesis") || plan.kind() == RunKind::scenario) return false;
  if (plan.is_walk()) return true;
  return plan.swarm || (traits_of(plan.environment).runs_programs && !given.contains("--swarm"));
}

bool varies_dimensions(const TestPlan& plan, const Fields& given) {
  return traits_of(plan.environment).emulates_kernel && !given.contains("--nemesis") &&
         !given.contains("--swarm") && plan.kind() != RunKind::scenario;
}

bool is_first_run(const TestPlan& plan) {
  return plan.seed == TestPlan().seed;
}

}  // namespace faultline
