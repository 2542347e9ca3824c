// Points: the simulator's table of points, and the coroutine that waits for its trap. A point is
// one effect of a node, named with the input that caused it:
//
//   write log on request                           sync log on RequestVote starting
//   send node AppendEntries on RequestVoteReply    send client on AppendEntriesReply
//
// The kind of a message is the first word of Node::describe(). Replacing the log is "rename log".
// One thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/point_table.hpp"

namespace faultline::sim {

class Points {
 public:
  explicit Points(Clock& clock) : clock_(clock) {}  // `clock` must outlive it.

  // Counts the point, and returns the fault if the trap snaps. The waiting coroutine then goes on
  // at this instant, before any event that is scheduled after this call.
  std::optional<Strike> reach(NodeId node, const std::string& point);

  // See PointPower. A Node has no way to learn that its disk failed, so snares with such a fault
  // never snap.
  Task<std::optional<Strike>> await_trap(Trap trap, Time deadline);
  void cancel_trap() {
    if (waiter_) end_wait(std::nullopt);
  }
  std::vector<PointVisit> take_visits() { return table_.take_visits(); }
  std::vector<PointCount> counts() const { return table_.counts(); }

 private:
  using Waiter = std::function<void(std::optional<Strike>)>;

  void end_wait(std::optional<Strike> strike);

  Clock& clock_;
  PointTable table_;
  Waiter waiter_;            // It is empty while no trap is set.
  std::uint64_t waits_ = 0;  // The deadline of an earlier wait is ignored.
};

}  // namespace faultline::sim
