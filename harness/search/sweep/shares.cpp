#include "harness/search/sweep/shares.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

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

}  // namespace faultline::sweep
