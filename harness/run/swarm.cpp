#include "harness/run/swarm.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "harness/core/avoided.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/upgrade_op.hpp"
#include "harness/run/dimensions.hpp"
#include "harness/run/environment_traits.hpp"

namespace faultline {
namespace {

// A default that is drawn, and how often relative to the others.
template <class T>
struct Choice {
  T value;
  std::uint32_t weight = 1;
};

template <class T>
T draw(Rng rng, std::span<const Choice<T>> choices) {
  std::vector<std::uint32_t> weights;
  for (const Choice<T>& choice : choices) weights.push_back(choice.weight);
  return choices[rng.weighted(weights)].value;
}

constexpr std::array<Choice<int>, 4> kNodes{{{3, 5}, {4, 1}, {5, 5}, {7, 1}}};
// Each operation costs time, and more than a few hundred a second show no more.
constexpr std::array<Choice<int>, 4> kRates{{{100, 2}, {200, 4}, {400, 3}, {800}}};
// Mostly so short that several faults fall into one election: that is when most rules are broken.
constexpr std::array<Choice<Duration>, 5> kIntervals{{{50 * kMillisecond, 5},
                                                      {150 * kMillisecond, 7},
                                                      {400 * kMillisecond, 3},
                                                      {1000 * kMillisecond},
                                                      {2000 * kMillisecond}}};
// The longer a message takes, the more happens at the same time: two elections, a write and a cut.
// Longer than this, and elections hardly succeed.
constexpr std::array<Choice<Duration>, 4> kLatencies{
    {{1'500 * kMicrosecond, 3}, {5 * kMillisecond}, {12 * kMillisecond}, {25 * kMillisecond}}};
constexpr std::array<Choice<int>, 4> kThreadsPerKey{{{2}, {3}, {5, 2}, {8}}};
constexpr std::array<Choice<int>, 3> kGroups{{{1}, {2, 2}, {3}}};  // that work on a key each
// Mostly few: a register forgets a lost write with the next one, so what a cluster did wrong is
// best seen by many keys that live shortly; long lives are for what builds up.
constexpr std::array<Choice<int>, 4> kOpsPerKey{{{10}, {20, 2}, {100, 2}, {400}}};
constexpr std::array<Choice<int>, 4> kValues{{{3}, {5, 2}, {10}, {100}}};

// Each with its own odds, but not none at all.
std::vector<std::string> draw_nemeses(Rng rng, const std::vector<Pool::Nemesis>& pool) {
  std::vector<std::string> drawn;
  for (const Pool::Nemesis& one : pool) {
    if (rng.chance(static_cast<std::uint32_t>(one.percent), 100)) drawn.push_back(one.name);
  }
  if (drawn.empty() && !pool.empty()) drawn.push_back(rng.pick(pool).name);
  return drawn;
}

// Returns those of the usual faults that the cluster can have: one node cannot be partitioned.
std::vector<std::string> usual_faults(const std::vector<Pool::Nemesis>& pool) {
  std::vector<std::string> names = TestPlan().nemeses;
  std::erase_if(names, [&pool](const std::string& name) {
    return !pool.empty() && std::ranges::count(pool, name, &Pool::Nemesis::name) == 0;
  });
  return names;
}

// The first run that somebody makes shows what Faultline does: it has the usual faults beside those
// that were drawn. The names stay in the order of the pool.
void add_usual_faults(const std::vector<Pool::Nemesis>& pool, std::vector<std::string>& drawn) {
  const std::vector<std::string> usual = usual_faults(pool);
  std::vector<std::string> names;
  for (const Pool::Nemesis& one : pool) {
    if (std::ranges::count(drawn, one.name) + std::ranges::count(usual, one.name) > 0) {
      names.push_back(one.name);
    }
  }
  drawn = std::move(names);
}

// Draws one or two kinds of faults. Sometimes, or if there are none to draw, it gives the usual
// ones.
std::vector<std::string> draw_faults(Rng rng, const std::vector<Pool::Nemesis>& pool) {
  constexpr std::array<std::uint32_t, 3> kUsualOneTwo{3, 9, 8};
  std::size_t count = rng.weighted(kUsualOneTwo);
  if (count == 0 && usual_faults(pool).empty()) count = 1;
  std::vector<std::uint32_t> shares;
  for (const Pool::Nemesis& one : pool) {
    shares.push_back(one.is_upkeep ? 0 : static_cast<std::uint32_t>(one.share));
  }
  std::vector<std::string> names;
  for (std::size_t i = 0; i < count; ++i) {
    if (std::ranges::all_of(shares, [](std::uint32_t share) { return share == 0; })) break;
    const std::size_t drawn = rng.weighted(shares);
    names.push_back(pool[drawn].name);
    shares[drawn] = 0;
  }
  return names.empty() ? usual_faults(pool) : names;
}

// Draws faults and, in many runs, upkeep beside them; now and then upkeep alone. The names are in
// the order of the pool.
std::vector<std::string> draw_few_nemeses(const Rng& rng, const std::vector<Pool::Nemesis>& pool) {
  std::vector<std::string> names;
  Rng upkeep = rng.split("upkeep");
  for (const Pool::Nemesis& one : pool) {
    if (one.is_upkeep && upkeep.chance(static_cast<std::uint32_t>(one.share), 16)) {
      names.push_back(one.name);
    }
  }
  if (names.empty() || !upkeep.chance(1, 4)) {
    for (std::string& name : draw_faults(rng, pool)) names.push_back(std::move(name));
  }
  std::ranges::stable_sort(names, {}, [&pool](const std::string& name) {
    return std::ranges::find(pool, name, &Pool::Nemesis::name);
  });
  return names;
}

std::vector<std::string> draw_settings(Rng rng,
                                       const std::vector<std::vector<std::string>>& choices) {
  std::vector<std::string> drawn;
  for (const auto& of_one : choices) drawn.push_back(rng.pick(of_one));
  return drawn;
}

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

// In groups of as many as work on a key. What is given of the two is kept. A group that is too
// small for its clients to contend is drawn again.
void draw_processes(const Rng& swarm, const Fields& given, const Pool& pool, TestPlan& plan) {
  if (!given.contains("--threads-per-key")) {
    std::vector<Choice<int>> choices(kThreadsPerKey.begin(), kThreadsPerKey.end());
    if (given.contains("--concurrency")) {
      choices.push_back({plan.concurrency});
      std::erase_if(choices, [&](const auto& each) { return plan.concurrency % each.value != 0; });
    }
    plan.threads_per_key = draw<int>(swarm.split("threads-per-key"), choices);
    if (plan.threads_per_key < pool.min_threads_per_key) {
      std::erase_if(choices, [&](const auto& one) { return one.value < pool.min_threads_per_key; });
      plan.threads_per_key =
          choices.empty() ? plan.concurrency : draw<int>(swarm.split("larger group"), choices);
    }
  }
  if (!given.contains("--concurrency")) {
    plan.concurrency = plan.threads_per_key * draw<int>(swarm.split("groups"), kGroups);
  }
}

// One run in four of the simulator aims its faults at points, and half of those have no other
// fault. In a short run every trap might wait in vain.
void draw_simulated_points(Rng rng, const Pool& pool, TestPlan& plan) {
  constexpr Duration kMinTimeLimit = 10 * kSecond;
  if (!pool.has_points || traits_of(plan.environment).runs_programs) return;
  if (!rng.split(kPointNemesis).chance(1, 4) || plan.time_limit < kMinTimeLimit) return;
  if (rng.chance(1, 2)) plan.nemeses.clear();
  plan.nemeses.emplace_back(kPointNemesis);
}

void draw_defaults(const Fields& given, const Pool& pool, TestPlan& plan) {
  const Rng swarm = Rng(plan.seed).split("swarm");
  const auto set = [&](const char* flag, auto& field, auto choices) {
    using Field = std::remove_reference_t<decltype(field)>;
    if (!given.contains(flag)) field = draw<Field>(swarm.split(flag), std::span(choices));
  };
  set("--nodes", plan.nodes, std::span(kNodes));
  set("--rate", plan.rate, std::span(kRates));
  set("--nemesis-interval", plan.nemesis_interval, std::span(kIntervals));
  if (!traits_of(plan.environment).runs_programs)
    set("--latency", plan.latency, std::span(kLatencies));
  set("--ops-per-key", plan.ops_per_key, std::span(kOpsPerKey));
  set("--values", plan.values, std::span(kValues));
  draw_processes(swarm, given, pool, plan);
  if (!given.contains("--nemesis") && !pool.nemeses.empty()) {
    plan.nemeses = draw_nemeses(swarm.split("--nemesis"), pool.nemeses);
    if (is_first_run(plan)) add_usual_faults(pool.nemeses, plan.nemeses);
    draw_simulated_points(swarm.split("points"), pool, plan);
  }
  if (!given.contains("--set")) {
    plan.settings = draw_settings(swarm.split("--set"), pool.settings);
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
void set_plain_processes(const Fields& given, const Pool& pool, TestPlan& plan) {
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

void set_plain_defaults(const Fields& given, const Pool& pool, TestPlan& plan) {
  // The first run that somebody makes has the usual faults; the seeds after it draw others.
  if (draws_nemeses(plan, given) && !is_first_run(plan)) {
    plan.nemeses = draw_few_nemeses(Rng(plan.seed).split("few nemeses"), pool.nemeses);
  } else if (!given.contains("--nemesis")) {
    plan.nemeses = usual_faults(pool.nemeses);
  }
  // In real time a minute costs a minute, so more should happen in it; in virtual time an op costs
  // time, that of a real program most.
  if (!given.contains("--rate") && !plan.is_in_virtual_time()) plan.rate = 500;
  if (!given.contains("--rate") && traits_of(plan.environment).emulates_kernel) plan.rate = 100;
  if (is_first_run(plan) && pool.has_points && varies_dimensions(plan, given)) {
    if (plan.nemeses.size() > 1) plan.nemeses.resize(1);
    plan.nemeses.emplace_back(kPointNemesis);
  }
  set_plain_processes(given, pool, plan);
}

}  // namespace

TestPlan default_plan(const TestPlan& plan, const Fields& given, const Pool& whole_pool) {
  TestPlan result = with_only(plan, given);
  const bool is_simulated = !traits_of(result.environment).runs_programs;
  if (!given.contains("--swarm")) result.swarm = is_simulated;
  const Pool pool = without_avoided(whole_pool, result, given);
  const bool may_lose_writes =
      traits_of(result.environment).emulates_kernel && !given.contains("--power-failure");
  if (may_lose_writes && !pool.loses_writes) result.power_failure = "none";
  if (!given.contains("--all-lead")) result.all_lead = is_simulated || pool.hands_over;
  if (!given.contains("--agreement")) result.agreement = is_simulated;
  if (result.swarm) {
    draw_defaults(given, pool, result);
  } else {
    set_plain_defaults(given, pool, result);
    if (whole_pool.has_points && varies_dimensions(result, given) && !is_first_run(result)) {
      draw_dimensions(given, pool, result);
    }
    add_drawn_settings(given, pool, result);
  }
  if (result.versions.size() > 1 && !given.contains("--nemesis")) {
    result.nemeses.emplace_back(kUpgradeNemesis);
  }
  if (!given.contains("--nemesis-interval")) {  // a run without faults shows nothing
    constexpr int kFaultsOfShortRun = 6;        // on average
    result.nemesis_interval =
        std::clamp(result.time_limit / kFaultsOfShortRun, kMillisecond, result.nemesis_interval);
  }
  return result;
}

bool draws_nemeses(const TestPlan& plan, const Fields& given) {
  if (given.contains("--nemesis")) return false;
  return plan.swarm || (traits_of(plan.environment).runs_programs && !given.contains("--swarm"));
}

bool varies_dimensions(const TestPlan& plan, const Fields& given) {
  return traits_of(plan.environment).emulates_kernel && !given.contains("--nemesis") &&
         !given.contains("--swarm");
}

bool is_first_run(const TestPlan& plan) {
  return plan.seed == TestPlan().seed;
}

}  // namespace faultline
