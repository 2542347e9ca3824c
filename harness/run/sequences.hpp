// Sequences: faults that follow each other on nodes in certain roles. Many bugs need three or more
// events in order, and faults that are drawn independently seldom have that order. Each move is
// drawn from a small grammar:
//
//   who    the leader, the former leader, a follower, the node that has been out for longest, the
//          node of the move before, all followers, or all nodes
//   what   take it out, bring it back, restart it, strike it at a point, take out the leader while
//          others are out, slow its disk down, any other action, or that action once more
//   when   at once, soon, later, after the next change of leader, or after clients have written
//
// Many bugs need the same move several times, such as the loss of one new leader after the other.
// So a sequence has habits: it favours some kinds of moves, and mostly repeats its other choices.
//
// A move is an ordinary operation of one of the run's nemeses, with the names of its nodes. So a
// sequence replays and shrinks as other faults do. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/core/nemesis.hpp"
#include "harness/core/node.hpp"

namespace faultline {

class Sequences {
 public:
  enum class What : std::uint8_t {
    take_out,
    bring_back,
    restart,
    strike,
    act,
    swap,
    retry,
    slow_down
  };
  enum class When : std::uint8_t { at_once, soon, later, after_election, after_writes };
  struct Move {
    What what = What::take_out;
    When when = When::at_once;
    int writes = 0;  // `after_writes` waits for so many.
  };

  // The nemesis must outlive it. Only `victims` are hit, and there must be at least one.
  Sequences(const Nemesis& nemesis, std::vector<NodeId> victims);

  bool are_possible() const;        // Returns whether the nemesis can take a node out.
  void begin(Rng habits = Rng(0));  // All faults must be healed then.
  // Takes each completion of the nemesis since begin().
  void see(const Op& done);
  void see_leader(NodeId node);

  // The operation of a move is drawn when its time has come, since roles may change until then.
  Move draw_move(Rng& rng) const;
  Op draw_op(What what, Rng& rng) const;

  bool has_majority() const { return 2 * up().size() > victims_.size(); }
  bool is_only_minority_down() const;
  bool has_leader() const { return leader_ && !is_out(*leader_); }

 private:
  using Nodes = std::vector<NodeId>;
  struct Absence {
    NodeId node = 0;
    Symbol cure;
    bool is_down = false;
  };

  Rng by_habit(std::string_view choice, Rng& rng) const;
  bool has(std::string_view function) const;
  bool is_out(NodeId node) const;
  bool may_hit_leader() const;
  bool is_latest_slow() const;
  std::uint32_t weight_of_slowing() const;
  Nodes up() const;
  Nodes followers() const;
  When draw_when(What what, Rng& rng) const;
  NodeId draw_who(Rng& rng) const;
  Op take_out(Rng& rng, bool is_of_leader = false) const;
  Op bring_back(Rng& rng) const;
  Op strike(Rng& rng) const;
  Op slow_down(Rng& rng) const;
  Op act(Rng& rng) const;

  const Nemesis& nemesis_;
  std::vector<Symbol> functions_;
  Nodes victims_;
  Rng habits_{0};
  std::vector<Absence> out_;  // The node that has been out for longest is first.
  Nodes slow_;                // These have a slow disk.
  std::optional<NodeId> leader_;
  std::optional<NodeId> former_leader_;
  std::optional<NodeId> latest_;  // The latest move was about this node,
  std::optional<What> last_;      // and of this kind.
  bool has_returned_ = false;     // The latest move brought a node back.
  std::optional<Op> action_;      // An operator began this last.
};

}  // namespace faultline
