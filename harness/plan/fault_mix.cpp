#include "harness/plan/fault_mix.hpp"

#include <algorithm>
#include <array>

#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/plan/dimensions.hpp"
#include "harness/plan/environment_traits.hpp"

namespace faultline {
namespace {

using Names = std::vector<std::string>;

bool has_name(const Names& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}

bool has_chance(Rng& rng, int share, std::uint32_t whole = 100) {
  return rng.chance(static_cast<std::uint32_t>(share), whole);
}

// Returns the nemeses that are wanted, in the order of the pool.
template <class Wanted>
Names those_of(const Pool& pool, Wanted is_wanted) {
  Names names;
  for (const Pool::Nemesis& one : pool.nemeses) {
    if (is_wanted(one)) names.push_back(one.name);
  }
  return names;
}

// Returns those of the usual faults that the cluster can have: one node cannot be partitioned.
Names usual_faults(const Pool& pool) {
  Names usual = TestPlan().nemeses;
  if (pool.nemeses.empty()) return usual;
  return those_of(pool, [&usual](const auto& one) { return has_name(usual, one.name); });
}

// Draws up to `count` kinds of faults by one of their shares.
Names draw_kinds(Rng rng, const Pool& pool, int Pool::Nemesis::*share, std::size_t count) {
  std::vector<std::uint32_t> shares;
  for (const Pool::Nemesis& one : pool.nemeses) {
    shares.push_back(one.is_upkeep || one.share == 0 ? 0 : static_cast<std::uint32_t>(one.*share));
  }
  Names names;
  while (names.size() < count && std::ranges::count(shares, 0U) < std::ssize(shares)) {
    const std::size_t drawn = rng.weighted(shares);
    names.push_back(pool.nemeses[drawn].name);
    shares[drawn] = 0;
  }
  return names;
}

// Each nemesis has its own odds. One simulated run in four aims its faults at points, and half of
// those have no other fault. In a short run every trap might wait in vain.
Names mix_of_swarm(const TestPlan& plan, const Pool& pool) {
  const Rng swarm = Rng(plan.seed).split("swarm");
  Rng rng = swarm.split("--nemesis");
  Names drawn = those_of(pool, [&rng](const auto& one) { return has_chance(rng, one.percent); });
  if (drawn.empty()) drawn.push_back(rng.pick(pool.nemeses).name);
  if (is_first_run(plan)) std::ranges::copy(usual_faults(pool), std::back_inserter(drawn));
  Names names = those_of(pool, [&drawn](const auto& one) { return has_name(drawn, one.name); });
  rng = swarm.split("points");
  if (!pool.has_points || traits_of(plan.environment).runs_programs ||
      !rng.split(kPointNemesis).chance(1, 4) || plan.time_limit < 10 * kSecond)
    return names;
  if (rng.chance(1, 2)) names.clear();
  names.emplace_back(kPointNemesis);
  return names;
}

// Draws one or two kinds of faults, or the usual ones. Many runs have upkeep beside them, and some
// have only that.
Names mix_of_real_time(const TestPlan& plan, const Pool& pool) {
  constexpr std::array<std::uint32_t, 3> kUsualOneTwo{3, 9, 8};
  Rng rng = Rng(plan.seed).split("few nemeses");
  Rng odds = rng.split("upkeep");
  Names upkeep = those_of(
      pool, [&](const auto& one) { return one.is_upkeep && has_chance(odds, one.share, 16); });
  if (!upkeep.empty() && odds.chance(1, 4)) return upkeep;
  const auto count =
      std::max<std::size_t>(rng.weighted(kUsualOneTwo), usual_faults(pool).empty() ? 1 : 0);
  Names faults = draw_kinds(rng, pool, &Pool::Nemesis::share, count);
  if (faults.empty()) faults = usual_faults(pool);
  return those_of(pool, [&](const auto& one) {
    return has_name(upkeep, one.name) || has_name(faults, one.name);
  });
}

// Seeds take turns, so that even a short search has holds. Many of these runs have only upkeep
// besides, since a restart may repair what a race did to the memory. As many kill nodes during
// holds.
void add_holds(const TestPlan& plan, const Fields& given, const Pool& pool, FaultMix& mix) {
  Rng rng = stream_of(plan, kHoldNemesis);
  if (!pool.has_holds || !plan.requirements.empty() || plan.seed % (plan.nodes == 1 ? 2 : 4) != 0)
    return;
  const bool is_alone = rng.chance(plan.nodes == 1 ? 3 : 2, 6);
  if ((is_alone || rng.chance(2, 3)) && !given.contains("--sequences")) {
    mix = {those_of(
        pool, [&](const auto& one) { return one.is_upkeep && has_name(mix.nemeses, one.name); })};
    if (!is_alone && pool.has_points) mix.nemeses.emplace_back(kPointNemesis);
  }
  mix.nemeses.emplace_back(kHoldNemesis);
}

// Most runs have many sequences, and most have points. Few kinds of faults come with them, since a
// further kind often hides what the others show: a restart cures a node that a cut has left stuck.
// An operator acts beside all that.
FaultMix mix_of_virtual_time(const TestPlan& plan, const Fields& given, const Pool& pool) {
  constexpr std::uint32_t kRootOfSeven = 0xa54ff53a;
  enum class Turn : std::uint8_t { sequences, both, points, neither };
  const auto turn = static_cast<Turn>(take_turns(plan, kRootOfSeven, {7, 5, 7, 1}));
  const Rng rng = stream_of(plan, "nemesis");
  // All that can go wrong on a single node happens between two of its calls.
  const bool has_points =
      pool.has_points && (plan.nodes == 1 || turn == Turn::both || turn == Turn::points);
  const bool has_many_sequences = turn == Turn::sequences || turn == Turn::both;
  const std::size_t count = rng.split("count").chance(2, 3) ? 1 : 2;
  Names kinds;
  if (has_many_sequences) kinds = draw_kinds(rng, pool, &Pool::Nemesis::share_in_sequences, count);
  if (kinds.empty()) kinds = draw_kinds(rng, pool, &Pool::Nemesis::share, has_points ? 1 : count);
  FaultMix mix{.sequences = has_many_sequences ? 70 : has_points ? 0 : 10};
  for (const Pool::Nemesis& one : pool.nemeses) {
    const int percent = one.share > 0 ? one.percent_with_points : 0;
    Rng odds = rng.split(one.name);
    if (!has_name(kinds, one.name) && !has_chance(odds, percent)) continue;
    mix.nemeses.push_back(one.name);
    // Only a sequence strikes in the middle of what an operator or a slow disk does.
    if (percent > 0) mix.sequences = std::max(mix.sequences, 40);
  }
  if (has_points) mix.nemeses.emplace_back(kPointNemesis);
  add_holds(plan, given, pool, mix);
  return mix;
}

}  // namespace

FaultMix draw_fault_mix(const TestPlan& plan, const Fields& given, const Pool& pool,
                        bool is_varied) {
  if (is_varied) return mix_of_virtual_time(plan, given, pool);
  if (draws_nemeses(plan, given) && !pool.nemeses.empty()) {
    if (plan.swarm) return {mix_of_swarm(plan, pool)};
    if (!is_first_run(plan)) return {mix_of_real_time(plan, pool)};
  }
  Names names = usual_faults(pool);
  if (is_first_run(plan) && pool.has_points && varies_dimensions(plan, given)) {
    if (names.size() > 1) names.resize(1);
    names.emplace_back(kPointNemesis);
  }
  return {names};
}

}  // namespace faultline
