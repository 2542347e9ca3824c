// Divides the cases of a sweep among its shards. Pure functions.
#pragma once

#include <span>
#include <vector>

#include "harness/search/records/campaign.hpp"
#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

// Returns how many of `cases` cases the shard has. No two shards differ by more than one.
std::size_t size_of_share(std::size_t cases, Shard shard);

// Returns the indexes from `first` on that the shard has, in ascending order. The cases before
// `first` have gone to the shards in turn. Cases at the same step of a scenario mostly go to the
// same shard, since each shard has to make its own checkpoint for them.
std::vector<std::size_t> share_of(std::span<const Case> cases, std::size_t first, Shard shard);

// Puts the cases into an order that the seed draws. Earlier cases are more likely to stay early.
void shuffle_share(std::vector<std::size_t>& share, std::uint64_t seed);

}  // namespace faultline::sweep
