#include "nemeses/point/chains.hpp"

#include <algorithm>

namespace faultline::point {
namespace {

using Step = FaultChains::Step;

constexpr int kMaxStrikes = 5;
// Each further leader that is cut off in a row is another try, and costs little: few ops succeed.
constexpr int kMaxLeadersCutOff = 8;

Step strike_step(AimKind kind, const Nodes& nodes, Rng& rng,
                 std::optional<PointFault> fault = std::nullopt) {
  const Search search{kind, node_names(nodes), rng.between(1, Search::kSeeds), fault};
  return {0, invocation(kStrike, search.value())};
}

Nodes unstruck_nodes(const ChainState& state) {
  Nodes nodes = state.victims;
  for (const StruckNode& struck : state.struck) std::erase(nodes, struck.node);
  return nodes;
}

bool is_out(const StruckNode& struck) {
  return strikes_node(struck.effect);
}

bool is_down(const StruckNode& struck) {
  return ends_processes(struck.effect);
}

// A short fault ends before anybody notices it. After a long one the node may need a snapshot.
Duration draw_length(const ChainState& state, const StruckNode& struck, Rng& rng) {
  const Duration election = state.election;
  if (is_disk_error(struck.effect)) return rng.between(election / 20, election);
  if (!is_out(struck)) return 0;
  if (state.victims.size() == 1 || rng.chance(2, 5)) return rng.between(0, election / 10);
  return rng.chance(1, 2) ? rng.between(election / 2, 2 * election)
                          : rng.between(2 * election, 6 * election);
}

Step recover_step(const StruckNode& struck, Duration gap) {
  return {gap, invocation(kRecover, node_name(struck.node))};
}

// Snapshots come after a number of writes, but often only when a timer looks at that number.
Step return_step(const ChainState& state, Rng& rng) {
  Step step = recover_step(state.struck.back(), rng.between(0, 2 * state.election));
  step.writes = rng.pick(std::vector{15, 40, 40, 120});
  return step;
}

// Too few nodes are left to go on, so one of them comes back.
Step step_without_quorum(const ChainState& state, Rng& rng) {
  const StruckNode& first = state.struck.front();
  const StruckNode& last = state.struck.back();
  if (first.effect == Effect::isolate && is_down(last) && rng.chance(1, 3)) {
    return {0, invocation(kRecover, node_name(last.node) + "=" + node_name(first.node))};
  }
  const Duration gap = rng.chance(3, 4) ? 0 : rng.between(0, state.election);
  return recover_step(last.was_leader || rng.chance(1, 2) ? first : last, gap);
}

std::optional<Step> step_after_recovery(const ChainState& state, Rng& rng) {
  const StruckNode& back = *state.recovered;
  if (back.stays_away) return strike_step(AimKind::catch_up, {back.node}, rng);
  if (back.was_held) return {};
  const bool was_started = is_down(back) || is_disk_error(back.effect);
  if (was_started && rng.chance(1, 4)) return strike_step(AimKind::starting, {back.node}, rng);
  // A node that is alone has nothing to catch up with.
  if (state.victims.size() == 1 || back.effect == Effect::reset || rng.chance(2, 5)) return {};
  return strike_step(AimKind::rare, rng.chance(3, 4) ? Nodes{back.node} : state.victims, rng);
}

}  // namespace

Step first_step(const ChainState& state, Rng& rng) {
  // A short run must not go by in the wait for a rare point.
  if (!state.has_hit || state.has_holds) return strike_step(AimKind::common, state.victims, rng);
  if (state.victims.size() == 1) {
    // A rare point that has not come yet is nearer now, unless a restart puts it off.
    // But many programs have no such point, so only some runs wait.
    const bool has_missed = state.last == ChainState::Last::missed;
    const bool waits = state.is_patient ? has_missed || rng.chance(2, 3) : rng.chance(1, 8);
    return strike_step(waits ? AimKind::rare : AimKind::common, state.victims, rng);
  }
  const std::vector<AimKind> kinds{AimKind::rare,   AimKind::rare,   AimKind::common,
                                   AimKind::common, AimKind::common, AimKind::leader,
                                   AimKind::leader, AimKind::leader};
  return strike_step(rng.pick(kinds), state.victims, rng);
}

// TCP backs off for seconds after a cut, so the node is mostly killed instead.
Step absence_step(const ChainState& state, Rng& rng) {
  const std::vector<Effect> effects{Effect::kill, Effect::kill, Effect::power, Effect::power,
                                    Effect::isolate};
  return strike_step(AimKind::absentee, state.victims, rng, PointFault{rng.pick(effects), true});
}

std::optional<Step> following_step(const ChainState& state, Rng& rng) {
  const bool may_strike = state.strikes < kMaxStrikes && state.last != ChainState::Last::missed;
  if (state.struck.empty()) {
    return may_strike && state.recovered ? step_after_recovery(state, rng) : std::nullopt;
  }
  const int size = static_cast<int>(state.victims.size());
  const auto out = static_cast<int>(std::ranges::count_if(state.struck, is_out));
  const StruckNode& last = state.struck.back();
  const bool is_fresh = state.last == ChainState::Last::hit;
  if (last.stays_away) return return_step(state, rng);
  // What the thread had half done is on the disk by now, or never will be.
  if (last.was_held) return recover_step(last, 0);
  if (is_fresh && last.waits_for_disk && rng.chance(4, 5)) {
    // The node answers too early, or it times out while it is busy with its files.
    const Effect effect = size > 1 && rng.chance(2, 3) ? Effect::isolate : Effect::power;
    // A follower may send nothing meanwhile, but the loss of its leader does as well.
    if (effect == Effect::isolate && state.strikes > 1) {
      return strike_step(AimKind::leader, state.victims, rng, PointFault{effect, true});
    }
    return strike_step(AimKind::message, {last.node}, rng, PointFault{effect, true});
  }
  if (state.struck.front().node == last.node && state.struck.size() > 1)
    return recover_step(last, 0);
  // When a second leader is struck, the first one mostly comes back, so that it can be elected
  // again.
  const bool has_two_leaders = state.struck.size() > 1 && last.was_leader && rng.chance(2, 3);
  if (state.struck.size() > 1 && (size - out < majority(size) || has_two_leaders)) {
    return step_without_quorum(state, rng);
  }
  const Nodes others = unstruck_nodes(state);
  const bool is_relay = last.was_leader && last.effect == Effect::isolate &&
                        state.last != ChainState::Last::missed && state.strikes < kMaxLeadersCutOff;
  // The node that waits for its disk must get no heartbeats until it has timed out.
  if (state.struck.size() > 1 && state.struck.front().waits_for_disk) {
    return recover_step(state.struck.front(), 0);
  }
  if (is_relay && !others.empty() && rng.chance(state.strikes > 1 ? 9 : 5, 10)) {
    return strike_step(AimKind::successor, others, rng,
                       PointFault{Effect::isolate, rng.chance(1, 3)});
  }
  if (may_strike && !others.empty()) {
    const bool needs_leader = last.was_leader && is_out(last);
    if (needs_leader && rng.chance(3, 4)) {
      return strike_step(rng.chance(3, 4) ? AimKind::successor : AimKind::rare, others, rng);
    }
    if (rng.chance(1, 5)) {
      return strike_step(rng.chance(1, 2) ? AimKind::rare : AimKind::common, others, rng);
    }
  }
  const StruckNode& first = state.struck.front();
  const bool has_lasted = state.last == ChainState::Last::missed;
  return recover_step(first, has_lasted ? 0 : draw_length(state, first, rng));
}

}  // namespace faultline::point
