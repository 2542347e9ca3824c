#include "harness/session/client_nodes.hpp"

#include <algorithm>

#include "harness/registry/registry.hpp"

namespace faultline {

int nodes_with_clients(const TestPlan& plan) {
  const auto built_in = std::ranges::find(targets(), plan.target, &TargetEntry::name);
  return built_in != targets().end() && built_in->asks_leader ? 0 : plan.nodes;
}

}  // namespace faultline
