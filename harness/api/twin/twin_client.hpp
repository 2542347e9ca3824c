// TwinClient: sends the calls of a twin. Each usually goes to the leader, and is sent again as long
// as no node serves it. On the run's event loop.
#pragma once

#include <vector>

#include "harness/api/compare/cluster.hpp"
#include "harness/api/driver.hpp"

namespace faultline::api {

class TwinClient {
 public:
  // The references must outlive it.
  TwinClient(const DriverSetup& setup, Environment& environment, Target& target,
             Connections& connections);

  // Has another node lead, or else restarts the nodes. That changes what is not data.
  Task<> upset();
  // The references must outlive the task.
  Task<Reply> send(const Call& call, const Json& arguments, bool asks_follower);

 private:
  const DriverSetup& setup_;
  Clock& clock_;
  Connections& connections_;
  Cluster cluster_;
  std::vector<NodeId> nodes_;  // These are ready. The leader comes first.
};

}  // namespace faultline::api
