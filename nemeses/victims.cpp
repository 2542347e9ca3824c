#include "nemeses/victims.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace faultline {

std::optional<OwnFault> own_fault_named(const NemesisContext& context, std::string_view name) {
  const OwnFaultPower* const power = context.target->own_faults(*context.environment);
  if (power == nullptr) return std::nullopt;
  const std::vector<OwnFault> faults = power->faults();
  const auto found = std::ranges::find(faults, name, &OwnFault::name);
  return found == faults.end() ? std::nullopt : std::optional(*found);
}

Nodes victims_of(const NemesisContext& context, std::string_view nemesis) {
  Nodes victims = context.victims();
  if (const std::optional<OwnFault> own = own_fault_named(context, nemesis)) {
    std::erase_if(victims, [&](NodeId node) { return std::ranges::count(own->nodes, node) == 0; });
  }
  return victims;
}

Nodes circle_of(const NemesisContext& context, NodeId node) {
  Nodes nodes = context.victims();
  const auto found = std::ranges::find(nodes, node);
  if (found == nodes.end()) return with_first(node, context.environment->size());
  std::swap(nodes.front(), *found);
  return nodes;
}

bool is_after_event(const NemesisContext& context, const Nodes& nodes) {
  return *context.event && std::ranges::count(nodes, **context.event) > 0;
}

Task<std::optional<NodeId>> node_meant_among(const NemesisContext& context, std::string_view word,
                                             Nodes victims) {
  Nodes nodes;
  if (word == kEvent) {
    if (*context.event) nodes.push_back(**context.event);
  } else {
    const std::optional<Leader> leader = co_await context.target->leader(*context.environment);
    if (leader) {
      nodes = leader->others;
      nodes.push_back(leader->node);
    }
  }
  std::erase_if(nodes, [&](NodeId node) { return !std::ranges::binary_search(victims, node); });
  if (nodes.empty()) co_return std::nullopt;
  std::ranges::sort(nodes);
  co_return nodes[(*context.leader_turn)++ % nodes.size()];
}

Value draw_process_victims(const NemesisContext& context, Rng& rng) {
  Nodes nodes = context.victims();
  if (is_after_event(context, nodes) && rng.chance(1, 2)) return kEvent;
  if (context.is_slow && rng.chance(3, 5)) return leader_or_any(context, rng);
  const int size = static_cast<int>(nodes.size());
  rng.shuffle(nodes);
  int count = size;
  switch (rng.below(5)) {
    case 0: count = 1; break;
    case 1: count = std::max(1, size - majority(size)); break;
    case 2: count = majority(size); break;
    case 3: return leader_or_any(context, rng);
    default: break;
  }
  nodes.resize(static_cast<std::size_t>(count));
  std::sort(nodes.begin(), nodes.end());
  return node_names(nodes);
}

}  // namespace faultline
