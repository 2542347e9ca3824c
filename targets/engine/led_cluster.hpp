// LedCluster: an embedded cluster with a leader that serves kv clients: what the Raft and the Paxos
// target have in common. The target lives on the event loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/target.hpp"
#include "targets/engine/hosted_versions.hpp"
#include "targets/kv/kv_client.hpp"

namespace faultline {

struct LedCluster {
  std::string name;
  NodeFactory nodes;
  std::vector<std::string> arguments;  // that make the same nodes elsewhere
  kv::ClientOptions client;
  Duration start_timeout = 10 * kSecond;  // for the first leader to be elected
  std::vector<HostedVersion> versions = {};  // if there are any, `nodes` is the first
};

std::unique_ptr<Target> make_led_target(LedCluster cluster);

}  // namespace faultline
