// Fresh seeds let a search differ from night to night. They lie beyond those that a campaign has by
// default, and the sweep of such a seed tries its cases in an order of its own.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "harness/search/sources/seed_set.hpp"

namespace faultline {

inline bool is_fresh_seed(std::uint64_t seed) {
  return seed > SeedSet::kMost;
}

// Draws the first seed of a search. If the search has a folder, the seed is kept there, so that a
// resumed search and all shards get the same one. Throws SystemError or UsageError if that fails.
std::uint64_t draw_fresh_seed(const std::optional<std::filesystem::path>& folder);

}  // namespace faultline
