#include "harness/recordings/client_nodes.hpp"

#include <algorithm>

#include "harness/recordings/stored_target.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

int nodes_with_clients(const TestPlan& plan, const RunDirectory& run) {
  if (const auto count = nodes_with_clients_among_services(run)) return *count;
  if (const auto file = target_file_of(run)) return nodes_with_clients_in(*file, plan.nodes);
  const auto built_in = std::ranges::find(targets(), plan.target, &TargetEntry::name);
  return built_in != targets().end() && built_in->asks_leader ? 0 : plan.nodes;
}

}  // namespace faultline
