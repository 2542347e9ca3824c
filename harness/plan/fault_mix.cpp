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

// Draws up to `count` kinds of faults by their shares.
Names draw_kinds(Rng rng, const Pool& pool, std::size_t count) {
  std::vector<std::uint32_t> shares;
  for (const Pool::Nemesis& one : pool.nemeses) {
    shares.push_back(one.is_upkeep ? 0 : static_cast<std::uint32_t>(one.share));
  }
  Names names;
  while (names.size() < count && std::ranges::count(shares, 0U) < std::ssize(shares)) {
    const std::size_t drawn = rng.weighted(shares);
    names.push_back(pool.nemeses[drawn].name);
    shares[drawn] = 0;
  }
  return names;
}

// Each nemesis has its own odds. One simulated run in four takes walks, and gives all nemeses the
// same odds. A short run takes no walks, since all its strikes might wait in vain.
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
  if (!is_first_run(plan))
    names = those_of(pool, [&rng](const auto& one) { return one.percent > 0 && rng.chance(2, 3); });
  names.emplace_back(kPointNemesis);
  if (pool.has_messages) names.emplace_back(kMessageNemesis);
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
  Names faults = draw_kinds(rng, pool, count);
  if (faults.empty()) faults = usual_faults(pool);
  return those_of(pool, [&](const auto& one) {
    return has_name(upkeep, one.name) || has_name(faults, one.name);
  });
}

// The run has each kind of fault that the target survives with a chance of one half. The kinds also
// take turns by the seed, so that a short search misses few. `lag` and `hold` need thousands of
// operations, so a run of a cluster has them only in their turn.
Names uniform_mix(const TestPlan& plan, const Pool& pool) {
  const Names all = survived_faults(plan, pool);
  if (all.empty()) return usual_faults(pool);
  Names drawn;
  for (const std::string& name : all) {
    const bool is_costly = name == kLagNemesis || (name == kHoldNemesis && plan.nodes > 1);
    // A walk waits for messages, whichever faults it has.
    const bool is_needed = name == kMessageNemesis && pool.has_protocol;
    if (name == all[plan.seed % all.size()] || is_needed ||
        (!is_costly && stream_of(plan, "nemesis").split(name).chance(1, 2)))
      drawn.push_back(name);
  }
  std::ranges::sort(drawn);
  return drawn;
}

}  // namespace

Names survived_faults(const TestPlan& plan, const Pool& pool) {
  Names all = those_of(pool, [](const auto& one) { return one.share > 0; });
  if (pool.has_points) all.emplace_back(kPointNemesis);
  if (pool.has_messages) all.emplace_back(kMessageNemesis);
  if (pool.has_holds && traits_of(plan.environment).emulates_kernel && plan.requirements.empty())
    all.emplace_back(kHoldNemesis);
  return all;
}

Names draw_fault_mix(const TestPlan& plan, const Fields& given, const Pool& pool, bool is_varied) {
  if (is_varied) return uniform_mix(plan, pool);
  if (draws_nemeses(plan, given) && !pool.nemeses.empty()) {
    if (plan.swarm) return mix_of_swarm(plan, pool);
    if (!is_first_run(plan)) return mix_of_real_time(plan, pool);
  }
  Names names = usual_faults(pool);
  if (is_first_run(plan) && pool.has_points && varies_dimensions(plan, given)) {
    if (names.size() > 1) names.resize(1);
    names.emplace_back(kPointNemesis);
  }
  return names;
}

}  // namespace faultline
