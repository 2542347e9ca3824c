// Connections: the transports of a run. Clients and comparisons share them, so that as few programs
// are started as possible. On the run's event loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

// Makes a transport to the node. `count` says how many were made for that node before.
using MakeTransport = std::function<std::unique_ptr<Transport>(NodeId node, int count)>;

class Connections {
 public:
  Connections(const TestedApi& api, MakeTransport make) : api_(api), make_(std::move(make)) {}

  // The reply has the kind that the user has given to its status. The references must outlive the
  // task.
  Task<Reply> send(NodeId node, const Call& call, const Json& arguments, Duration timeout);

 private:
  struct OfNode {
    std::vector<std::unique_ptr<Transport>> idle;
    int count = 0;
  };

  const TestedApi& api_;
  const MakeTransport make_;
  std::map<NodeId, OfNode> nodes_;
};

}  // namespace faultline::api
