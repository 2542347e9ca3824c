// The last step of a run of real programs: the controller waits until every node is up and ready
// again. The ClusterWatch starts dead nodes meanwhile. On the event loop.
#pragma once

#include <functional>
#include <vector>

#include "harness/core/node_marks.hpp"
#include "harness/core/target.hpp"
#include "harness/run/cluster_watch.hpp"

namespace faultline {

struct HealthWait {
  Target& target;
  Environment& environment;
  ClusterWatch& watch;  // it runs, and was told that all faults are healed
  Duration recovery_bound = 0;
  std::function<bool()> should_stop = [] { return false; };
  Time not_before = 0;            // it watches the nodes until then in any case
  bool watches_long = false;      // It is set if waiting costs little.
};

// Returns a mark for each node that did not come back, or none if it had to stop.
//
// A node is back when it is ready, and has lived for the recovery bound since its last start. Two
// seconds are enough if the target has its nodes started again by design, and without
// `watches_long` also for a node whose program has never ended by itself. A node that runs has the
// target's time limit for a start to become ready. A node whose program keeps ending is given up
// after three tries and the recovery bound, or after that time limit if it is started again by
// design.
Task<std::vector<DownMark>> await_health(HealthWait wait);

}  // namespace faultline
