// Plot: a chain whose steps are all drawn at its beginning, since it has more steps than following
// one step with a likely next one would ever get right. Each plot lets something from the past
// reach a node that may have forgotten it:
//
//   Late answers   Followers are paused with messages of the leader waiting for them. The leader is
//                  restarted, and may lead again. The followers then answer its earlier life, and
//                  the leader is deposed while it relies on those answers.
//   Late election  A follower lags, and the leader is restarted. The first node that stores
//                  something, usually a candidate, is paused before it can tell anybody. The others
//                  go on, and one of them is struck. The candidate wakes up as that one recovers.
//
// A plain value.
#pragma once

#include <deque>
#include <optional>
#include <variant>

#include "nemeses/point/chains.hpp"

namespace faultline::point {

class Plot {
 public:
  Plot() = default;  // It has no steps.
  // Draws the rest of a plot whose first step has hit.
  Plot(const ChainState& state, Rng& rng);

  // Returns a strike with AimKind::follower, which no other chain begins with.
  static FaultChains::Step first_step(const ChainState& state, Rng& rng);
  // Returns nullopt once the plot has ended, or a strike of it has missed.
  std::optional<FaultChains::Step> take_step(const ChainState& state);

 private:
  enum class Recovery : std::uint8_t { latest, all };
  struct Move {
    Duration gap = 0;
    std::variant<Search, Recovery> what;
  };

  void draw_late_answers(const ChainState& state, Rng& rng);
  void draw_late_election(const ChainState& state, Rng& rng);

  std::deque<Move> moves_;
};

}  // namespace faultline::point
