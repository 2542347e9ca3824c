#include "targets/paxos/paxos_target.hpp"

#include "targets/engine/led_cluster.hpp"
#include "targets/paxos/paxos_node.hpp"

namespace faultline {

NodeFactory paxos::make_paxos_nodes(const Config& config) {
  return [config](NodeId id, int size, Rng rng) {
    return std::make_unique<PaxosNode>(id, size, rng, config);
  };
}

std::unique_ptr<Target> make_paxos_target(const paxos::PaxosOptions& options) {
  return make_led_target({.name = "paxos",
                          .nodes = make_paxos_nodes(options.config),
                          .arguments = options.arguments,
                          .client = options.client,
                          .start_timeout = options.start_timeout});
}

}  // namespace faultline
