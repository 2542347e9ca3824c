#include "targets/raft/raft_target.hpp"

#include "targets/engine/led_cluster.hpp"
#include "targets/raft/raft_node.hpp"

namespace faultline {

NodeFactory raft::make_raft_nodes(const Config& config) {
  return [config](NodeId id, int size, Rng rng) {
    return std::make_unique<RaftNode>(id, size, rng, config);
  };
}

std::unique_ptr<Target> make_raft_target(const raft::RaftOptions& options) {
  kv::ClientOptions client = options.client;
  client.timeouts_fail = options.config.bugs.timeout_as_failure;
  return make_led_target({.name = "raft",
                          .nodes = make_raft_nodes(options.config),
                          .arguments = options.arguments,
                          .client = client,
                          .start_timeout = options.start_timeout,
                          .versions = options.versions});
}

}  // namespace faultline
