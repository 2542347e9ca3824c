#include "harness/run/dimensions.hpp"

#include <algorithm>
#include <numeric>
#include <variant>

#include "harness/core/avoided.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/rng.hpp"

namespace faultline {
namespace {

constexpr int kSteadyRate = 100;
// These are the first 32 bits after the point.
constexpr std::uint32_t kGoldenRatio = 0x9e3779b9;
constexpr std::uint32_t kRootOfTwo = 0x6a09e667;
constexpr std::uint32_t kRootOfThree = 0xbb67ae85;
constexpr std::uint32_t kRootOfSeven = 0xa54ff53a;

using Numbers = std::vector<std::int64_t>;  // A number that is repeated is drawn more often.

struct Dimension {
  std::string name;  // It is the flag without its dashes.
  std::variant<int TestPlan::*, Duration TestPlan::*> field;
  Numbers usual;
  Numbers extreme;     // One run in five has one of these.
  Numbers heavy = {};  // A run under heavy load has one of these, if there are any.

  void set(TestPlan& plan, std::int64_t value) const {
    if (const auto* const count = std::get_if<int TestPlan::*>(&field)) {
      plan.** count = static_cast<int>(value);
    } else {
      plan.*std::get<Duration TestPlan::*>(field) = value;
    }
  }
  std::string text(const TestPlan& plan) const {
    const auto* const count = std::get_if<int TestPlan::*>(&field);
    return count != nullptr ? std::to_string(plan.**count)
                            : seconds_text(plan.*std::get<Duration TestPlan::*>(field));
  }
};

// With 0, the last three are left to the workload.
const std::vector<Dimension>& dimension_table() {
  constexpr Duration kS = kSecond;
  constexpr Duration kUs = kMicrosecond;
  static const std::vector<Dimension> kTable{
      {"rate", &TestPlan::rate, {100, 100, 200, 200, 400}, {20, 1000}, {1000}},
      {"burst", &TestPlan::burst, {5, 10}, {0, 30}, {100}},
      {"time-limit", &TestPlan::time_limit, {30 * kS, 60 * kS, 60 * kS}, {20 * kS}, {12 * kS}},
      {"nemesis-interval", &TestPlan::nemesis_interval, {kS}, {kS / 2, 2 * kS}},
      {"latency", &TestPlan::latency, {1500 * kUs}, {100 * kUs, 10'000 * kUs}},
      // While TCP backs off, a healed node stays cut off, and the next fault misses its catch-up.
      {"resend-interval", &TestPlan::resend_interval, {kS / 5}, {0}},
      {"ops-per-key", &TestPlan::ops_per_key, {50, 400}, {10}, {50, 400}},
      {"values", &TestPlan::values, {5}, {3, 100}},
      {"key-count", &TestPlan::key_count, {0}, {2, 30}},
      {"max-txn-length", &TestPlan::max_txn_length, {0}, {2, 8}},
      {"max-writes-per-key", &TestPlan::max_writes_per_key, {0}, {4, 128}, {2, 4, 8}},
  };
  return kTable;
}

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

// A single node has no elections and no catching up, so more of its bugs are races among clients.
bool has_heavy_load(const TestPlan& plan) {
  const std::uint32_t eighths = plan.nodes == 1 ? 3 : 1;
  return take_turns(plan, kRootOfThree, {eighths, 8 - eighths}) == 0;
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
    if (fixed.contains("--" + dimension.name)) continue;
    Rng rng = stream_of(plan, dimension.name);
    const Numbers& drawn = rng.chance(1, 5) ? dimension.extreme : dimension.usual;
    dimension.set(plan, rng.pick(is_heavy && !dimension.heavy.empty() ? dimension.heavy : drawn));
  }
  fit_load(fixed, plan);
  if (!fixed.contains("--concurrency") && !fixed.contains("--threads-per-key")) {
    // A node that is cut off takes at most one operation from each of its clients.
    const bool has_crowd =
        plan.burst > 0 && !pool.needs_time && stream_of(plan, "concurrency").chance(1, 2);
    plan.concurrency *= has_crowd ? 4 : is_heavy ? 2 : 1;
    if (is_heavy && stream_of(plan, "threads-per-key").chance(1, 2)) plan.threads_per_key *= 2;
  }
  if (!fixed.contains("--power-failure") && stream_of(plan, "power-failure").chance(1, 3)) {
    plan.power_failure = "none";
  }
}

// Draws up to `count` kinds of faults by one of their shares.
std::vector<std::string> draw_kinds(Rng rng, const Pool& pool, int Pool::Nemesis::*share,
                                    std::int64_t count) {
  std::vector<std::uint32_t> shares;
  shares.reserve(pool.nemeses.size());
  for (const Pool::Nemesis& one : pool.nemeses) {
    shares.push_back(one.is_upkeep || one.share == 0 ? 0 : static_cast<std::uint32_t>(one.*share));
  }
  std::vector<std::string> names;
  while (std::ssize(names) < count && std::ranges::count(shares, 0U) < std::ssize(shares)) {
    const std::size_t drawn = rng.weighted(shares);
    names.push_back(pool.nemeses[drawn].name);
    shares[drawn] = 0;
  }
  return names;
}

// Most runs have many sequences, and most have points. Few kinds of faults come with them, since a
// further kind often hides what the others show: a restart cures a node that a cut has left stuck.
// An operator acts beside all that.
void draw_fault_mix(const Fields& given, const Pool& pool, TestPlan& plan) {
  enum class Mix : std::uint8_t { sequences, both, points, neither };
  const auto mix = static_cast<Mix>(take_turns(plan, kRootOfSeven, {7, 5, 7, 1}));
  const Rng rng = stream_of(plan, "nemesis");
  // All that can go wrong on a single node happens between two of its calls.
  const bool has_points =
      pool.has_points && (plan.nodes == 1 || mix == Mix::both || mix == Mix::points);
  const bool has_many_sequences = mix == Mix::sequences || mix == Mix::both;
  if (!given.contains("--sequences"))
    plan.sequences = has_many_sequences ? 70 : has_points ? 0 : 10;
  const std::int64_t count = rng.split("count").chance(2, 3) ? 1 : 2;
  std::vector<std::string> names;
  if (has_many_sequences) names = draw_kinds(rng, pool, &Pool::Nemesis::share_in_sequences, count);
  if (names.empty()) names = draw_kinds(rng, pool, &Pool::Nemesis::share, has_points ? 1 : count);
  plan.nemeses.clear();
  for (const Pool::Nemesis& one : pool.nemeses) {
    const auto percent = static_cast<std::uint32_t>(one.share > 0 ? one.percent_with_points : 0);
    if (std::ranges::count(names, one.name) > 0 || rng.split(one.name).chance(percent, 100)) {
      plan.nemeses.push_back(one.name);
      // Only a sequence strikes in the middle of what an operator or a slow disk does.
      if (percent > 0 && !given.contains("--sequences"))
        plan.sequences = std::max(plan.sequences, 40);
    }
  }
  if (has_points) plan.nemeses.emplace_back(kPointNemesis);
}

// Seeds take turns, so that even a short search has holds. Other threads must have work while one
// is held, so the load is steady, and the run short. Many of these runs have only upkeep besides,
// since a restart may repair what a race did to the memory. As many kill nodes during holds.
void draw_holds(const Fields& given, const Pool& pool, TestPlan& plan) {
  constexpr Duration kTimeLimit = 20 * kSecond;
  Rng rng = stream_of(plan, kHoldNemesis);
  if (!pool.has_holds || !plan.requirements.empty() || plan.seed % (plan.nodes == 1 ? 2 : 4) != 0)
    return;
  const bool is_alone = rng.chance(plan.nodes == 1 ? 3 : 2, 6);
  if ((is_alone || rng.chance(2, 3)) && !given.contains("--sequences")) {
    plan.sequences = 0;
    std::erase_if(plan.nemeses, [&](const std::string& name) {
      const auto found = std::ranges::find(pool.nemeses, name, &Pool::Nemesis::name);
      return found == pool.nemeses.end() || !found->is_upkeep;
    });
    if (!is_alone && pool.has_points) plan.nemeses.emplace_back(kPointNemesis);
  }
  plan.nemeses.emplace_back(kHoldNemesis);
  if (given.contains("--rate") || given.contains("--burst")) return;
  if (!given.contains("--time-limit") && !pool.needs_time)
    plan.time_limit = std::min(plan.time_limit, kTimeLimit);
  plan.burst = 0;
  plan.rate = std::max(plan.rate, kSteadyRate);
  fit_load(given, plan);
}

}  // namespace

void draw_dimensions(const Fields& given, const Pool& pool, TestPlan& plan) {
  draw_fault_mix(given, pool, plan);
  draw_table(given, pool, plan);
  draw_holds(given, pool, plan);
}

// Each further node costs CPU time, and few bugs need more than three.
int draw_nodes(const TestPlan& plan, int min_nodes) {
  std::vector<std::uint32_t> weights{0, 3, 1, 14, 2, 2};  // by the number of nodes
  for (int nodes = 0; nodes < std::ssize(weights); ++nodes) {
    if (nodes < min_nodes || std::ranges::count(plan.avoided, avoided_nodes(nodes)) > 0) {
      weights[static_cast<std::size_t>(nodes)] = 0;
    }
  }
  if (std::ranges::max(weights) == 0) return std::max(min_nodes, 3);
  return static_cast<int>(take_turns(plan, kGoldenRatio, weights));
}

std::string draw_workload(const TestPlan& plan, std::vector<std::string> workloads) {
  std::string first = workloads.front();
  std::erase_if(workloads, [&plan](const std::string& name) {
    return std::ranges::count(plan.avoided, avoided_workload(name)) > 0;
  });
  if (workloads.empty()) return first;
  std::vector<std::uint32_t> weights{12, 8, 3};
  weights.resize(workloads.size(), 1);
  return workloads[take_turns(plan, kRootOfTwo, weights)];
}

std::map<std::string, std::string> dimensions_of(const TestPlan& plan) {
  std::map<std::string, std::string> values{
      {"workload", plan.workload},
      {"nodes", std::to_string(plan.nodes)},
      {"concurrency", std::to_string(plan.concurrency)},
      {"threads-per-key", std::to_string(plan.threads_per_key)},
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
