#include "nemeses/context.hpp"

#include <cstdint>

#include "nemeses/victims.hpp"

namespace faultline {

std::string leader_or_any(const NemesisContext& context, Rng& rng) {
  if (context.target->has_leader()) return kLeader;
  const std::vector<NodeId> victims = context.victims();
  const std::int64_t drawn = rng.between(0, static_cast<std::int64_t>(victims.size()) - 1);
  return node_name(victims[static_cast<std::size_t>(drawn)]);
}

Task<std::optional<NodeId>> node_meant(const NemesisContext& context, std::string_view word) {
  return node_meant_among(context, word, context.victims());
}

}  // namespace faultline
