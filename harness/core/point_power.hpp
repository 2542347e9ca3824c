// The power to stop a node at a point: an environment has it if its ProcessPower is a PointPower,
// too.
#pragma once

#include <optional>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/point_table.hpp"

namespace faultline {

class PointPower {
 public:
  virtual ~PointPower() = default;
  // Returns the points that nodes have reached so far, with times of the environment's clock.
  // Points are counted only in runs that have the nemesis `point`.
  virtual std::vector<PointCount> points() = 0;
  // Sets the trap and waits until it snaps, or returns nullopt at the deadline. A fault that
  // changes only the call is injected by then. For one that strikes the node, the node stands still
  // at the point: the caller must kill, pause or isolate it before it awaits anything else.
  virtual Task<std::optional<Strike>> await_trap(Trap trap, Time deadline) = 0;
  // Makes await_trap() return as it does at its deadline.
  virtual void cancel_trap() = 0;
  // See PointTable::take_visits().
  virtual std::vector<PointVisit> take_visits() = 0;
  // From now on those also have each node's first visit of each place in its code, if it has any.
  virtual void survey_places() {}
  // Is like ProcessPower::kill(), but the node keeps all that it has written, synced or not.
  virtual bool kill_processes(NodeId node) = 0;
};

}  // namespace faultline
