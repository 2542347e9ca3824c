#include "harness/search/sweep/shares.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "harness/core/rng.hpp"

namespace faultline::sweep {

std::size_t size_of_share(std::size_t cases, Shard shard) {
  const auto shards = static_cast<std::size_t>(shard.count);
  return (cases + shards - 1 - static_cast<std::size_t>(shard.index)) / shards;
}

std::vector<std::size_t> share_of(std::span<const Case> cases, std::size_t first, Shard shard) {
  // Scenarios differ in cost, so a shard gets neighbouring cases from several places.
  constexpr std::size_t kBlocksPerShard = 8;
  std::vector<std::size_t> by_moment(cases.size() - first);
  std::iota(by_moment.begin(), by_moment.end(), first);
  std::ranges::stable_sort(by_moment, {}, [&cases](std::size_t index) {
    return std::pair(cases[index].survey->position, cases[index].site->since);
  });
  std::vector<std::size_t> share;
  auto next = by_moment.begin();
  for (std::size_t round = 0; round < kBlocksPerShard; ++round) {
    for (Shard each{0, shard.count}; each.index < each.count; ++each.index) {
      const std::size_t all = size_of_share(cases.size(), each) - size_of_share(first, each);
      const auto size = static_cast<std::ptrdiff_t>(all * (round + 1) / kBlocksPerShard -
                                                    all * round / kBlocksPerShard);
      if (each == shard) share.insert(share.end(), next, next + size);
      next += size;
    }
  }
  std::ranges::sort(share);
  return share;
}

// The block at place n gets the key (n + 8) * u, with a uniform u. So its chance to be among the
// first ones falls with 1 / n. Neighbours stay together, since they use the same checkpoints.
void shuffle_share(std::vector<std::size_t>& share, std::uint64_t seed) {
  constexpr std::size_t kCasesOfBlock = 4;
  Rng rng = Rng(seed).split("order of cases");
  std::vector<std::pair<std::uint64_t, std::size_t>> keyed;
  std::uint64_t key = 0;
  for (std::size_t i = 0; i < share.size(); ++i) {
    if (i % kCasesOfBlock == 0) key = (i / kCasesOfBlock + 8) * rng.below(UINT32_MAX);
    keyed.emplace_back(key, share[i]);
  }
  std::ranges::sort(keyed);
  for (std::size_t i = 0; i < share.size(); ++i) share[i] = keyed[i].second;
}

}  // namespace faultline::sweep
