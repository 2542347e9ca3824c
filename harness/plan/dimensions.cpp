#include "harness/plan/dimensions.hpp"

#include <algorithm>
#include <numeric>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/rng.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/odds.hpp"

namespace faultline {
namespace {

constexpr int kSteadyRate = 100;
// These are the first 32 bits after the point.
constexpr std::uint32_t kGoldenRatio = 0x9e3779b9;
constexpr std::uint32_t kRootOfTwo = 0x6a09e667;
constexpr std::uint32_t kRootOfThree = 0xbb67ae85;

// A single node has no elections and no catching up, so more of its bugs are races among clients.
bool has_heavy_load(const TestPlan& plan) {
  const Odds heavy = plan.nodes == 1 ? odds::kHeavyLoadAlone : odds::kHeavyLoad;
  return take_turns(plan, kRootOfThree, {heavy.hits, heavy.of - heavy.hits}) == 0;
}

// Bursts save the time between the faults of a cluster. But a single node reaches its rare points
// only by load, and a short run would have too few operations.
void fit_load(const Fields& given, TestPlan& plan) {
  constexpr Duration kMinTimeForBursts = 12 * kSecond;
  constexpr std::int64_t kMaxOpsTimesNodes = 9000;
  if (!given.contains("--burst") && (plan.nodes == 1 || plan.time_limit < kMinTimeForBursts)) {
    plan.burst = 0;
  }
  if (plan.burst > 0 || given.contains("--rate")) return;
  if (!has_heavy_load(plan)) plan.rate = std::min(plan.rate, kSteadyRate);
  const std::int64_t affordable =
      kMaxOpsTimesNodes * kSecond / std::max(plan.time_limit, kSecond) / std::max(plan.nodes, 1);
  plan.rate = static_cast<int>(
      std::min<std::int64_t>(plan.rate, std::max<std::int64_t>(affordable / 50 * 50, 50)));
}

void draw_table(Fields fixed, const Pool& pool, TestPlan& plan) {
  // Requirements are about a certain load, and a rate that was given is meant to be steady.
  if (!plan.requirements.empty()) fixed.insert({"--rate", "--latency", "--nemesis-interval"});
  if (fixed.contains("--rate")) fixed.insert({"--burst", "--time-limit"});
  // A slow system gains much if its runs share a start, which the last three would prevent.
  if (pool.needs_time) {
    fixed.insert({"--time-limit", "--nemesis-interval", "--latency", "--power-failure",
                  "--resend-interval"});
  }
  if (!pool.has_transactions) {
    fixed.insert({"--key-count", "--max-txn-length", "--max-writes-per-key"});
  }
  const bool is_heavy = has_heavy_load(plan) && !fixed.contains("--rate");
  for (const Dimension& dimension : dimension_table()) {
    if (fixed.contains("--" + dimension.name) || dimension.usual.empty()) continue;
    Rng rng = stream_of(plan, dimension.name);
    const Dimension::Numbers& drawn =
        odds::kExtremeValue.hit(rng) ? dimension.extreme : dimension.usual;
    dimension.set(plan, rng.pick(is_heavy && !dimension.heavy.empty() ? dimension.heavy : drawn));
  }
  if (!plan.is_walk()) fit_load(fixed, plan);
  if (!fixed.contains("--concurrency") && !fixed.contains("--threads-per-key")) {
    // A node that is cut off takes at most one operation from each of its clients.
    const bool has_crowd = plan.burst > 0 && !pool.needs_time &&
                           odds::kCrowdInBursts.hit(stream_of(plan, "concurrency"));
    plan.concurrency *= has_crowd ? 4 : is_heavy ? 2 : 1;
    if (is_heavy && odds::kLargerGroups.hit(stream_of(plan, "threads-per-key")))
      plan.threads_per_key *= 2;
  }
  if (!fixed.contains("--power-failure") &&
      odds::kNoLostWrites.hit(stream_of(plan, "power-failure"))) {
    plan.power_failure = "none";
  }
}

// Clients come in groups that work on one key each. A group that is too small for its clients to
// contend is drawn again.
void draw_clients(const Rng& swarm, const Fields& given, const Pool& pool, TestPlan& plan) {
  if (!given.contains("--threads-per-key")) {
    std::vector<int> sizes{2, 3, 5, 5, 8};
    if (given.contains("--concurrency")) {
      sizes.push_back(plan.concurrency);
      std::erase_if(sizes, [&](int size) { return plan.concurrency % size != 0; });
    }
    plan.threads_per_key = swarm.split("threads-per-key").pick(sizes);
    std::erase_if(sizes, [&](int size) { return size < pool.min_threads_per_key; });
    if (plan.threads_per_key < pool.min_threads_per_key)
      plan.threads_per_key =
          sizes.empty() ? plan.concurrency : swarm.split("larger group").pick(sizes);
  }
  if (!given.contains("--concurrency"))
    plan.concurrency = plan.threads_per_key * swarm.split("groups").pick(std::vector{1, 2, 2, 3});
}

}  // namespace

Rng stream_of(const TestPlan& plan, std::string_view dimension) {
  return Rng(plan.seed).split("dimensions").split(dimension);
}

// A short search has few runs, and chance would leave some values out. Steps of an irrational
// fraction of the circle give each value its share in any stretch of seeds.
std::size_t take_turns(const TestPlan& plan, std::uint32_t step,
                       const std::vector<std::uint32_t>& weights) {
  std::vector<std::uint64_t> ends(weights.size());
  std::partial_sum(weights.begin(), weights.end(), ends.begin());
  const std::uint64_t at = static_cast<std::uint32_t>(plan.seed * step) * ends.back() >> 32;
  return static_cast<std::size_t>(std::ranges::upper_bound(ends, at) - ends.begin());
}

void draw_swarm(const Fields& given, const Pool& pool, TestPlan& plan) {
  const Rng swarm = Rng(plan.seed).split("swarm");
  for (const Dimension& dimension : dimension_table()) {
    const std::string flag = "--" + dimension.name;
    if (flag == "--latency" && traits_of(plan.environment).runs_programs) continue;
    if (!given.contains(flag) && !dimension.swarm.empty())
      dimension.set(plan, swarm.split(flag).pick(dimension.swarm));
  }
  draw_clients(swarm, given, pool, plan);
  if (given.contains("--set")) return;
  Rng rng = swarm.split("--set");
  for (const auto& choices : pool.settings) plan.settings.push_back(rng.pick(choices));
}

void draw_dimensions(const Fields& given, const Pool& pool, TestPlan& plan) {
  Fields fixed = given;
  // The steps of a walk decide on these.
  if (plan.is_walk()) {
    fixed.insert({"--burst", "--time-limit", "--nemesis-interval", "--resend-interval",
                  "--ops-per-key", "--values", "--concurrency"});
  }
  draw_table(fixed, pool, plan);
  // Each operation of a cluster costs several messages, and a walk has its load in short bursts.
  if (plan.is_walk() && plan.nodes > 1 && !given.contains("--rate"))
    plan.rate = std::min(plan.rate, 2 * kSteadyRate);
  const bool has_holds = std::ranges::count(plan.nemeses, kHoldNemesis) > 0;
  // Runs with switches share no start with the others, which a slow system cannot afford.
  if (has_holds && !pool.needs_time && !given.contains("--switches") &&
      odds::kSwitches.hit(Rng(plan.seed).split("--switches")))
    plan.switches = 100;
  if (!has_holds || plan.is_walk() || given.contains("--rate") || given.contains("--burst")) return;
  // Other threads must have work while one is held, so the load is steady, and the run short.
  if (!given.contains("--time-limit") && !pool.needs_time)
    plan.time_limit = std::min(plan.time_limit, 20 * kSecond);
  plan.burst = 0;
  plan.rate = std::max(plan.rate, kSteadyRate);
  fit_load(given, plan);
}

// Each further node costs CPU time, and few bugs need more than three.
int draw_nodes(const TestPlan& plan, int min_nodes) {
  std::vector<std::uint32_t> weights(odds::kNodes.begin(), odds::kNodes.end());
  for (int nodes = 0; nodes < std::ssize(weights); ++nodes) {
    if (nodes < min_nodes || std::ranges::count(plan.avoided, avoided_nodes(nodes)) > 0) {
      weights[static_cast<std::size_t>(nodes)] = 0;
    }
  }
  if (std::ranges::max(weights) == 0) return std::max(min_nodes, 3);
  return static_cast<int>(take_turns(plan, kGoldenRatio, weights));
}

std::string draw_workload(const TestPlan& plan, std::vector<std::string> workloads, bool has_api) {
  std::string first = workloads.front();
  std::erase_if(workloads, [&plan](const std::string& name) {
    return std::ranges::count(plan.avoided, avoided_workload(name)) > 0;
  });
  if (workloads.empty()) return first;
  std::vector<std::uint32_t> weights(odds::kWorkloads.begin(), odds::kWorkloads.end());
  has_api = has_api && std::erase(workloads, kApiWorkload) > 0;
  weights.resize(workloads.size(), 1);
  // It reaches more code than all others, so it gets half of the runs.
  if (has_api) {
    weights.push_back(std::max(std::accumulate(weights.begin(), weights.end(), 0U), 1U));
    workloads.emplace_back(kApiWorkload);
  }
  return workloads[take_turns(plan, kRootOfTwo, weights)];
}

std::map<std::string, std::string> dimensions_of(const TestPlan& plan) {
  std::map<std::string, std::string> values{
      {"workload", plan.workload},
      {"concurrency", std::to_string(plan.concurrency)},
      {"threads-per-key", std::to_string(plan.threads_per_key)},
      {"walk", std::to_string(plan.walk)},
      {"sequences", std::to_string(plan.sequences)},
      {"power-failure", plan.power_failure}};
  for (const Dimension& dimension : dimension_table())
    values[dimension.name] = dimension.text(plan);
  for (const std::string& setting : plan.settings) {
    const std::size_t equals = setting.find('=');
    values["set " + setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  return values;
}

}  // namespace faultline
