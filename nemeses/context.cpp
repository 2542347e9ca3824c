#include "nemeses/context.hpp"

#include <algorithm>
#include <cstdint>

namespace faultline {

std::string leader_or_any(const NemesisContext& context, Rng& rng) {
  if (context.target->has_leader()) return kLeader;
  const std::vector<NodeId> victims = context.victims();
  const std::int64_t drawn = rng.between(0, static_cast<std::int64_t>(victims.size()) - 1);
  return node_name(victims[static_cast<std::size_t>(drawn)]);
}

Task<std::optional<NodeId>> node_meant(const NemesisContext& context, std::string_view word) {
  std::vector<NodeId> nodes;
  if (word == kEvent) {
    if (*context.event) nodes.push_back(**context.event);
  } else {
    const std::optional<Leader> leader = co_await context.target->leader(*context.environment);
    if (leader) {
      nodes = leader->others;
      nodes.push_back(leader->node);
    }
  }
  const std::vector<NodeId> victims = context.victims();
  std::erase_if(nodes, [&](NodeId node) { return !std::ranges::binary_search(victims, node); });
  if (nodes.empty()) co_return std::nullopt;
  std::ranges::sort(nodes);
  co_return nodes[(*context.leader_turn)++ % nodes.size()];
}

}  // namespace faultline
