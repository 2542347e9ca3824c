// A Walk is the plain search for a linearization (Wing and Gong 1993, with the memory of Lowe
// 2017): it appends any open operation to the order, and takes it back at a dead end. Its guide
// says which operations to try, and which first. Of open operations of one kind, it tries only the
// one that ends first; see "symmetry" in linearizability/expansion.hpp. Only one thread may use it.
//
// The reason for a dead end may lie far back, with too many alternatives in between. So a walk that
// is stuck restarts from an earlier place, with random changes to the costs. Distances and patience
// follow the sequence of Luby, Sinclair and Zuckerman (1993). That loses no order: it forgets the
// places on the way back, and remembers only those from which everything was tried.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <memory>

#include "checkers/guided/guide.hpp"
#include "checkers/linearizability/search.hpp"
#include "harness/core/rng.hpp"

namespace faultline::guided {

class Walk {
 public:
  explicit Walk(std::unique_ptr<Guide> guide);

  // Tries to append so many operations, unless it is decided sooner.
  Progress advance(std::uint64_t steps);

  const Guide& guide() const { return *guide_; }
  const Trace& order() const { return order_; }  // It is complete if the history is valid.
  // Returns the operation whose end no order has passed yet.
  std::uint32_t obstacle() const { return obstacle_; }
  std::uint64_t steps_at_obstacle() const { return steps_at_obstacle_; }
  std::size_t longest() const { return longest_; }
  std::uint64_t visited() const { return entered_; }
  // Returns how often a restart has taken back a part of the order.
  std::uint64_t retreats() const { return retreats_; }
  std::size_t memory_bytes() const;

 private:
  struct Choice {
    std::uint64_t cost = 0;
    std::uint32_t op = 0;
    std::uint32_t depth = 0;  // The order has this length when `op` is appended.
  };
  struct Kind {
    std::vector<std::uint32_t> crashed;  // They are used in this order, which is that of `begin`.
    std::uint32_t used = 0;
    std::uint32_t place = kNone;  // One operation of the kind is there in `open_`.
  };

  void enter();
  bool is_dominated(Fingerprint place) const;
  void restart();
  void go_back_to(std::size_t depth);
  std::uint64_t with_noise(std::uint64_t cost);
  void find_open();
  void take(std::uint32_t op);
  void undo();

  std::unique_ptr<Guide> guide_;
  Pending pending_;
  std::vector<Kind> kinds_;
  OpLists crashed_kinds_;  // It has the first crashed operation of each kind that is not used up.
  std::vector<std::uint32_t> open_;
  std::vector<Choice> choices_;  // The last one is tried next.
  Trace order_;
  Trace crashed_;                    // These operations of the order are not required.
  std::vector<Fingerprint> places_;  // It has one for each beginning of the order that was entered.
  Fingerprint taken_;
  Rng rng_{1};
  std::uint64_t restarts_ = 0;  // There were so many at the present obstacle.
  std::uint64_t retreats_ = 0;
  std::uint64_t next_restart_ = 0;
  std::uint64_t noise_ = 0;
  std::uint64_t entered_ = 0;
  boost::unordered_flat_set<Fingerprint> visited_;
  std::uint32_t obstacle_ = kNone;
  std::uint64_t steps_at_obstacle_ = 0;
  std::size_t longest_ = 0;
  bool has_reconsidered_ = false;
  bool complete_ = false;
};

}  // namespace faultline::guided
