// Cluster: what a comparison does to the nodes between two rounds of reads. Each method leaves all
// nodes running. On the run's event loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "harness/core/target.hpp"

namespace faultline::api {

class Cluster {
 public:
  // A wait for a leader takes at most `patience`. All waits end once `is_spoiled` is true.
  Cluster(Environment& environment, Target& target, Duration patience,
          std::function<bool()> is_spoiled);

  struct Health {
    std::vector<NodeId> nodes;  // These members have clients and are ready. The leader comes first.
    std::optional<NodeId> leader;
    bool is_whole = true;  // No node is missing.
  };
  Task<Health> await_health();

  bool can_hand_over() const;
  bool can_snapshot() const;
  // Tries to have a node lead that has not `led`, without restarting any. Returns the new leader.
  Task<std::optional<NodeId>> change_leader(NodeId leader, const std::set<NodeId>& led);
  // Kills one node or all at once, and starts them again. They lose no writes.
  Task<> restart(std::optional<NodeId> only = std::nullopt);
  // Runs the target's fault `snapshot` on each node. Returns whether it has worked on any.
  Task<bool> take_snapshots();

 private:
  Task<bool> await_ready(NodeId node, Time deadline);
  Task<std::optional<NodeId>> await_leader(std::set<NodeId> except);
  Task<bool> rest(Time begin, Time deadline);

  Environment& environment_;
  Target& target_;
  const Duration patience_;
  const std::function<bool()> is_spoiled_;
  const ClusterLayout layout_;
  const std::unique_ptr<ReadinessPower> readiness_;
  const std::unique_ptr<MembershipPower> members_;
};

}  // namespace faultline::api
