#include "harness/plan/draw.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/odds.hpp"

namespace faultline {
namespace {

using Names = std::vector<std::string>;

// These are the first 32 bits after the point.
constexpr std::uint32_t kGoldenRatio = 0x9e3779b9;
constexpr std::uint32_t kRootOfTwo = 0x6a09e667;
constexpr std::uint32_t kRootOfThree = 0xbb67ae85;

bool has_name(const Names& names, std::string_view name) {
  return std::ranges::count(names, name) > 0;
}

// A short search has few runs, and chance would leave some values out. Steps of an irrational
// fraction of the circle give each position below `count` its share in any stretch of seeds.
std::size_t take_turns(const TestPlan& plan, std::uint32_t step, std::size_t count) {
  return static_cast<std::uint32_t>(plan.seed * step) * count >> 32;
}

bool is_swarm(const Request& request, const TestPlan& plan) {
  const bool is_timed = request.kind().value_or(RunKind::timed) == RunKind::timed;
  return request.get(&TestPlan::swarm)
      .value_or(is_timed && !traits_of(plan.environment).runs_programs);
}

const Preset& preset_of(const Request& request, const TestPlan& plan, bool has_points) {
  if (is_swarm(request, plan)) return presets::simulator();
  if (request.has(&TestPlan::swarm)) return presets::plain();
  return has_points && varies_dimensions(request, plan) ? presets::virtual_time()
                                                        : presets::real_time();
}

// Returns the pool without what the plan avoids. One kind of fault is always left, and one choice
// of each setting.
Pool without_avoided(Pool pool, const TestPlan& plan) {
  for (const std::string& name : plan.avoided) {
    const bool leaves_fault = std::ranges::any_of(pool.nemeses, [&](const Pool::Nemesis& one) {
      return one.name != name && !one.is_upkeep && one.share > 0 && one.percent > 0;
    });
    if (leaves_fault)
      std::erase_if(pool.nemeses, [&](const auto& one) { return one.name == name; });
    if (name == kPointNemesis) pool.has_points = false;
    if (name == kMessageNemesis) pool.has_messages = false;
    if (name == kHoldNemesis) pool.has_holds = false;
    if (name == kAvoidedLoss) pool.loses_writes = false;
    for (Names& choices : pool.settings) {
      if (choices.size() > 1) std::erase(choices, name);
    }
  }
  return pool;
}

// Adds `point`, `message` and `hold` to the pool's kinds, since only walks can play them. In the
// simulator, a timed run with `point` takes short walks. It must be long enough, or all its strikes
// might wait in vain.
std::vector<Pool::Nemesis> kinds_of_faults(const Pool& pool, const TestPlan& plan, bool has_walks) {
  const EnvironmentTraits traits = traits_of(plan.environment);
  const int share = has_walks ? 1 : 0;
  const int percent = !traits.runs_programs && plan.time_limit >= 10 * kSecond ? 25 : 0;
  std::vector<Pool::Nemesis> all = pool.nemeses;
  if (pool.has_points) all.push_back({kPointNemesis, percent, share});
  if (pool.has_messages) all.push_back({kMessageNemesis, 0, share});
  if (pool.has_holds && traits.emulates_kernel && plan.requirements.empty())
    all.push_back({kHoldNemesis, 0, share});
  return all;
}

// The kinds take turns by the seed, so that a short search misses few. Each further kind has its
// chance. `lag` needs thousands of operations, so a cluster that takes walks has it only in its
// turn.
Names draw_faults(const Preset& preset, const Pool& pool, const TestPlan& plan) {
  const bool has_walks = plan.is_walk() || preset.is_for_virtual_time();
  const auto percent_of = plan.is_walk() ? presets::virtual_time().percent : preset.percent;
  std::vector<Pool::Nemesis> kinds = kinds_of_faults(pool, plan, has_walks);
  std::erase_if(kinds, [&](const auto& one) { return !percent_of || percent_of(one) == 0; });
  Names names;
  for (const Pool::Nemesis& kind : kinds) {
    Rng rng = stream_of(plan, "further faults").split(kind.name);
    const bool is_further = kind.name == kHoldNemesis && plan.nodes > 1
                                ? odds::kHoldsInCluster.hit(rng)
                                : std::cmp_less(rng.below(100), percent_of(kind));
    if (&kind == &kinds[(plan.seed - 1) % kinds.size()] ||
        (is_further && !(has_walks && kind.name == kLagNemesis)))
      names.push_back(kind.name);
  }
  // With a protocol, a walk waits for messages, whichever faults it has.
  const bool needs_messages = has_walks ? pool.has_protocol : has_name(names, kPointNemesis);
  if (names.empty()) {
    names = TestPlan().nemeses;
    // One node cannot be partitioned.
    std::erase_if(names, [&pool](const std::string& name) {
      return !pool.nemeses.empty() &&
             std::ranges::count(pool.nemeses, name, &Pool::Nemesis::name) == 0;
    });
  } else if (needs_messages && pool.has_messages && !has_name(names, kMessageNemesis)) {
    names.emplace_back(kMessageNemesis);
  }
  if (plan.versions.size() > 1) names.emplace_back(kUpgradeNemesis);
  return names;
}

void draw_numbers(const Request& request, const Preset& preset, const Pool& pool, TestPlan& plan) {
  using enum Dimension::Need;
  const int met = (plan.is_walk() ? none : timed) | (plan.requirements.empty() ? no_limits : none) |
                  (request.has(&TestPlan::rate) ? none : free_rate) |
                  (pool.needs_time ? none : quick) | (pool.has_transactions ? transactions : none) |
                  (has_name(plan.nemeses, kHoldNemesis) ? holds : none) |
                  (plan.is_in_virtual_time() ? virtual_clock : none);
  for (const Dimension& row : dimension_table()) {
    if (preset.column == nullptr || (row.needs & ~met) != 0) continue;
    const bool is_usual = preset.column == &Dimension::heavy && row.heavy.empty();
    const Dimension::Numbers& numbers = is_usual ? row.virtual_time : row.*preset.column;
    const auto draw = [&]<class Number>(Number TestPlan::*field) {
      if (request.has(field) || numbers.empty()) return;
      plan.*field = static_cast<Number>(stream_of(plan, option_of(field).flag).pick(numbers));
    };
    std::visit(draw, row.field);
  }
}

// Bursts save the time between the faults of a cluster. But a single node reaches its rare points
// only by load, other threads must have work while one is held, and a short run would have too few
// operations. So these have a steady load, as far as they can afford it.
void limit_load(const Request& request, const Preset& preset, const Pool& pool, TestPlan& plan) {
  constexpr Duration kMinTimeForBursts = 12 * kSecond;
  constexpr std::int64_t kMaxOpsTimesNodes = 9000;
  if (request.has(&TestPlan::rate) || !plan.requirements.empty()) return;
  if (plan.is_walk()) {
    // Each operation of a cluster costs several messages.
    if (plan.nodes > 1) plan.rate = std::min(plan.rate, 200);
    return;
  }
  if (!request.has(&TestPlan::burst) && has_name(plan.nemeses, kHoldNemesis)) {
    if (!request.has(&TestPlan::time_limit) && !pool.needs_time)
      plan.time_limit = std::min(plan.time_limit, 20 * kSecond);
    plan.burst = 0;
    plan.rate = preset.max_steady_rate;
  }
  if (!request.has(&TestPlan::burst) && (plan.nodes == 1 || plan.time_limit < kMinTimeForBursts))
    plan.burst = 0;
  const auto affordable = static_cast<int>(
      kMaxOpsTimesNodes * kSecond / std::max(plan.time_limit, kSecond) / std::max(plan.nodes, 1));
  if (plan.burst == 0)
    plan.rate = std::min({plan.rate, preset.max_steady_rate, std::max(affordable / 50 * 50, 50)});
}

// Clients come in groups that work on one key each. A small cluster gets more clients than nodes,
// so that two of them contend for a key at the same node.
void draw_clients(const Request& request, const Preset& preset, const Pool& pool, TestPlan& plan) {
  const int drawn = preset.clients_on_key.empty()
                        ? std::max(plan.nodes, 3)
                        : stream_of(plan, "threads-per-key").pick(preset.clients_on_key);
  const int group = std::max(drawn, pool.min_threads_per_key);
  // A node that is cut off takes at most one operation from each of its clients.
  const bool has_crowd = preset.is_for_virtual_time() && plan.burst > 0 && !pool.needs_time &&
                         odds::kCrowdInBursts.hit(stream_of(plan, "concurrency"));
  if (!request.has(&TestPlan::concurrency))
    plan.concurrency = group * (has_crowd ? 8 : stream_of(plan, "groups").pick(preset.keys));
  if (!request.has(&TestPlan::threads_per_key)) {
    plan.threads_per_key = std::min(group, plan.concurrency);
    while (plan.concurrency % plan.threads_per_key != 0) ++plan.threads_per_key;
  } else if (!request.has(&TestPlan::concurrency)) {
    while (plan.concurrency % plan.threads_per_key != 0) ++plan.concurrency;
  }
}

// Real programs draw settings only in virtual time, where a failure can be repeated.
void draw_settings(const Request& request, const Pool& pool, TestPlan& plan) {
  const bool may_draw =
      plan.swarm || (traits_of(plan.environment).emulates_kernel && !request.has(&TestPlan::swarm));
  if (!may_draw || request.keeps_settings()) return;
  Rng rng = stream_of(plan, option_of(&TestPlan::settings).flag);
  for (const Names& choices : pool.settings) {
    const std::string name = choices.front().substr(0, choices.front().find('=') + 1);
    // A stored scenario may leave a setting to its seed, so this stream must never change.
    if (!plan.swarm) rng = Rng(plan.seed).split("settings").split(name);
    const std::string& choice = rng.pick(choices);
    if (choice_among(plan.settings, name).empty()) plan.settings.push_back(choice);
  }
}

// These depend on the environment and the target, but not on the seed.
void set_usual_options(const Request& request, const Pool& pool, TestPlan& plan) {
  const EnvironmentTraits traits = traits_of(plan.environment);
  const auto unless_given = [&](auto field, auto value) {
    if (!request.has(field)) plan.*field = value;
  };
  plan.swarm = is_swarm(request, plan);
  unless_given(&TestPlan::all_lead, !traits.runs_programs || pool.hands_over);
  unless_given(&TestPlan::agreement, !traits.runs_programs);
  unless_given(&TestPlan::protocol, pool.has_protocol && traits.has_virtual_time);
  unless_given(&TestPlan::point_kinds, traits.emulates_kernel);
  unless_given(&TestPlan::lean, traits.emulates_kernel);
  unless_given(&TestPlan::warm_start, plan.lean);
  // In real time a minute costs a minute, so more should happen in it. In virtual time each
  // operation costs time, that of a real program most.
  unless_given(&TestPlan::rate, !traits.has_virtual_time ? 500
                                : traits.emulates_kernel ? 100
                                                         : 200);
}

}  // namespace

Rng stream_of(const TestPlan& plan, std::string_view option) {
  return Rng(plan.seed).split("swarm").split(option);
}

void draw_options(const Request& request, const Pool& whole_pool, TestPlan& plan) {
  const Pool pool = without_avoided(whole_pool, plan);
  const Preset* preset = &preset_of(request, plan, whole_pool.has_points);
  const bool is_varied = preset == &presets::virtual_time();
  const Odds heavy = plan.nodes == 1 ? odds::kHeavyLoadAlone : odds::kHeavyLoad;
  if (is_varied && !request.has(&TestPlan::rate) && plan.requirements.empty() &&
      take_turns(plan, kRootOfThree, heavy.of) < heavy.hits)
    preset = &presets::heavy_load();
  // In a walk each node needs its clients. A round that compares answers costs as much as several.
  const int clients = request.has(&TestPlan::concurrency) ? plan.concurrency : 0;
  if (is_varied && !request.kind() && !pool.has_own_load &&
      clients % std::max(pool.nodes_with_clients, 1) == 0)
    plan.walk = pool.has_api ? kRoundsOfWalk / 3 : kRoundsOfWalk;

  set_usual_options(request, pool, plan);
  if (!request.has(&TestPlan::nemeses))
    plan.nemeses = draw_faults(*preset, draws_nemeses(request, plan) ? pool : whole_pool, plan);
  draw_numbers(request, *preset, pool, plan);
  if (is_varied) limit_load(request, *preset, pool, plan);
  draw_clients(request, *preset, pool, plan);
  draw_settings(request, pool, plan);
  const bool spares_writes =
      !pool.loses_writes ||
      (is_varied && !pool.needs_time && odds::kNoLostWrites.hit(stream_of(plan, "power-failure")));
  if (traits_of(plan.environment).emulates_kernel && request.kind() != RunKind::scenario &&
      !request.has(&TestPlan::power_failure) && spares_writes)
    plan.power_failure = "none";
  // A timed run without faults shows nothing, so a short one has shorter intervals.
  constexpr int kFaultsOfShortRun = 6;  // on average
  if (!request.has(&TestPlan::nemesis_interval) && !plan.is_walk()) {
    plan.nemesis_interval =
        std::clamp(plan.time_limit / kFaultsOfShortRun, kMillisecond, plan.nemesis_interval);
  }
}

int draw_nodes(const Request& request, const TestPlan& plan, int min_nodes) {
  std::vector<int> sizes = preset_of(request, plan, true).nodes;
  if (sizes.empty()) return plan.nodes;
  std::erase_if(sizes, [&](int nodes) {
    return nodes < min_nodes || has_name(plan.avoided, avoided_nodes(nodes));
  });
  if (sizes.empty()) return std::max(min_nodes, 3);
  return sizes[take_turns(plan, kGoldenRatio, sizes.size())];
}

std::string draw_workload(const TestPlan& plan, Names workloads, bool has_api) {
  std::string first = workloads.front();
  std::erase_if(workloads,
                [&](const auto& name) { return has_name(plan.avoided, avoided_workload(name)); });
  if (workloads.empty()) return first;
  has_api = has_api && std::erase(workloads, kApiWorkload) > 0;
  std::vector<std::size_t> weights{12, 8, 3};
  weights.resize(workloads.size(), 1);
  Names turns;
  for (std::size_t i = 0; i < workloads.size(); ++i)
    turns.insert(turns.end(), weights[i], workloads[i]);
  // The workload `api` reaches more code than all others, so it gets half of the runs.
  if (has_api) turns.insert(turns.end(), std::max<std::size_t>(turns.size(), 1), kApiWorkload);
  return turns[take_turns(plan, kRootOfTwo, turns.size())];
}

bool draws_nemeses(const Request& request, const TestPlan& plan) {
  return !request.has(&TestPlan::nemeses) && request.kind() != RunKind::scenario &&
         (plan.is_walk() || preset_of(request, plan, true).percent != nullptr);
}

bool varies_dimensions(const Request& request, const TestPlan& plan) {
  return traits_of(plan.environment).emulates_kernel &&
         !request.has(&TestPlan::nemeses, &TestPlan::swarm) && request.kind() != RunKind::scenario;
}

Names survived_faults(const TestPlan& plan, const Pool& pool) {
  Names names;
  for (const Pool::Nemesis& kind : kinds_of_faults(pool, plan, true)) {
    if (kind.share > 0) names.push_back(kind.name);
  }
  return names;
}

std::map<std::string, std::string> dimensions_of(const TestPlan& plan) {
  std::map<std::string, std::string> values;
  const auto add = [&](auto field) {
    values[option_of(field).flag + 2] = text_of(option_of(field), plan);
  };
  for (const Dimension& row : dimension_table()) std::visit(add, row.field);
  for (const auto field : {&TestPlan::workload, &TestPlan::power_failure}) add(field);
  for (const auto field :
       {&TestPlan::nodes, &TestPlan::concurrency, &TestPlan::threads_per_key, &TestPlan::walk})
    add(field);
  for (const std::string& setting : plan.settings) {
    const std::size_t equals = setting.find('=');
    values["set " + setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  return values;
}

}  // namespace faultline
