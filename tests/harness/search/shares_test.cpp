#include "harness/search/sweep/shares.hpp"

#include <gtest/gtest.h>

#include <set>

namespace faultline::sweep::shares_test {
namespace {

// The cases take turns among ten scenarios, as those of a real sweep do.
struct SweepShares : testing::Test {
  SweepShares() {
    for (std::size_t i = 0; i < surveys.size(); ++i) surveys[i].position = i;
  }
  std::vector<Case> cases(std::size_t count) const {
    std::vector<Case> all(count, {.site = &site});
    for (std::size_t i = 0; i < count; ++i) all[i].survey = &surveys[i % surveys.size()];
    return all;
  }

  std::vector<Survey> surveys = std::vector<Survey>(10);
  Site site;
};

TEST_F(SweepShares, HaveEachCaseOnce) {
  for (std::size_t count = 0; count < 200; count += 7) {
    for (const int shards : {1, 2, 5, 16, 300}) {
      const std::size_t first = count / 9;
      std::multiset<std::size_t> all;
      for (Shard shard{0, shards}; shard.index < shards; ++shard.index) {
        const std::vector<std::size_t> share = share_of(cases(count), first, shard);
        EXPECT_TRUE(std::ranges::is_sorted(share));
        EXPECT_EQ(share.size() + size_of_share(first, shard), size_of_share(count, shard));
        all.insert(share.begin(), share.end());
      }
      ASSERT_EQ(all.size(), count - first);
      for (std::size_t i = first; i < count; ++i) ASSERT_EQ(all.count(i), 1U);
    }
  }
}

TEST_F(SweepShares, KeepNeighbouringCasesTogether) {
  std::size_t shards_with_first_scenario = 0;
  const std::vector<Case> all = cases(10'000);
  for (Shard shard{0, 101}; shard.index < shard.count; ++shard.index) {
    const auto is_of_first = [&all](std::size_t i) { return all[i].survey->position == 0; };
    if (std::ranges::any_of(share_of(all, 0, shard), is_of_first)) ++shards_with_first_scenario;
  }
  EXPECT_LT(shards_with_first_scenario, 90U);
}

}  // namespace
}  // namespace faultline::sweep::shares_test
