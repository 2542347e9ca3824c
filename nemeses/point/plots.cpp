#include "nemeses/point/plots.hpp"

#include <utility>
#include <vector>

namespace faultline::point {
namespace {

constexpr PointFault kCrash{Effect::power, true};
constexpr PointFault kFreeze{Effect::pause, true};
constexpr PointFault kCutOff{Effect::isolate, true};

Search search_for(AimKind kind, PointFault fault, const Nodes& nodes, Rng& rng) {
  return {kind, node_names(nodes), rng.between(1, Search::kSeeds), fault};
}

}  // namespace

FaultChains::Step Plot::first_step(const ChainState& state, Rng& rng) {
  const std::vector<PointFault> faults{kFreeze, kCrash, kCutOff};
  const PointFault fault = rng.pick(faults);
  return {0, invocation(kStrike, search_for(AimKind::follower, fault, state.victims, rng).value())};
}

// Only a paused node keeps the messages that are sent to it. Any other one lags.
Plot::Plot(const ChainState& state, Rng& rng) {
  if (state.struck.back().effect == Effect::pause) {
    draw_late_answers(state, rng);
  } else {
    draw_late_election(state, rng);
  }
}

void Plot::draw_late_answers(const ChainState& state, Rng& rng) {
  const Duration election = state.election;
  const Nodes& all = state.victims;
  // Together with the leader, the paused nodes are a majority if the size is odd.
  const int size = static_cast<int>(all.size());
  for (int paused = 1; paused < size - majority(size); ++paused) {
    moves_.push_back({0, search_for(AimKind::follower, kFreeze, all, rng)});
  }
  moves_.push_back({election / 4, search_for(AimKind::leader, kCrash, all, rng)});
  moves_.push_back({0, Recovery::latest});
  moves_.push_back({rng.between(election * 3 / 2, 3 * election), Recovery::all});
  const PointFault deposal = rng.chance(1, 2) ? kFreeze : kCutOff;
  moves_.push_back({election / 4, search_for(AimKind::leader, deposal, all, rng)});
  moves_.push_back({rng.between(2 * election, 6 * election), Recovery::all});
}

void Plot::draw_late_election(const ChainState& state, Rng& rng) {
  const Duration election = state.election;
  const Nodes& all = state.victims;
  const Duration lag = rng.between(election / 4, 4 * election);
  moves_.push_back({lag, search_for(AimKind::leader, kCrash, all, rng)});
  moves_.push_back({0, Recovery::all});
  moves_.push_back({0, search_for(AimKind::first_change, kFreeze, all, rng)});
  if (rng.chance(1, 2)) {  // The node that lags crashes while it catches up.
    const Nodes laggard{state.struck.back().node};
    moves_.push_back({0, search_for(AimKind::early_change, kCrash, laggard, rng)});
    moves_.push_back({0, Recovery::latest});
  } else {  // A node is silent until timers run out.
    const PointFault silence = rng.chance(1, 2) ? kFreeze : kCutOff;
    moves_.push_back({0, search_for(AimKind::early_change, silence, all, rng)});
    moves_.push_back({rng.between(election, 2 * election), Recovery::latest});
  }
  moves_.push_back({rng.between(0, election / 8), Recovery::all});
}

std::optional<FaultChains::Step> Plot::take_step(const ChainState& state) {
  if (state.last == ChainState::Last::missed) moves_.clear();
  if (moves_.empty()) return std::nullopt;
  const Move move = std::move(moves_.front());
  moves_.pop_front();
  if (const auto* const search = std::get_if<Search>(&move.what)) {
    return FaultChains::Step{move.gap, invocation(kStrike, search->value())};
  }
  Nodes nodes;
  for (const StruckNode& struck : state.struck) {
    if (std::get<Recovery>(move.what) == Recovery::latest) nodes.clear();
    nodes.push_back(struck.node);
  }
  return FaultChains::Step{move.gap, invocation(kRecover, node_names(nodes))};
}

}  // namespace faultline::point
