// Which run a guided campaign does next.
#include "harness/search/sources/guide.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/planning/repeat_arguments.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>


namespace faultline::guide_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::uint64_t kUsual = 1;
constexpr std::uint64_t kRare = 2;

TestPlan plan_of(std::uint64_t seed) {
  return cli::plan_of("test --time-limit 20 --seed " + std::to_string(seed));
}

// It has seen twenty runs; the eleventh alone reached kRare.
RunGuide experienced() {
  RunGuide guide;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    std::vector<Reached> reached{{kUsual, kSecond, 1}};
    if (seed == 11) reached.push_back({kRare, 9 * kSecond, 5});
    guide.learn(plan_of(seed), reached);
  }
  return guide;
}

TEST(Guide, KnowsWhatIsNew) {
  RunGuide guide;
  const Reached usual{kUsual, kSecond, 1};
  const Reached rare{kRare, 2 * kSecond, 2};
  EXPECT_THAT(guide.learn(plan_of(1), {usual}), ElementsAre(usual));
  EXPECT_THAT(guide.learn(plan_of(2), {usual}), IsEmpty());
  EXPECT_THAT(guide.learn(plan_of(3), {usual, rare}), ElementsAre(rare));
  EXPECT_EQ(guide.known(), 2U);
}

TEST(Guide, BeginsWithFreshRuns) {
  RunGuide guide;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    EXPECT_EQ(guide.next(plan_of(seed)), plan_of(seed));
    guide.learn(plan_of(seed), {{seed, kSecond, 1}});
  }
}

TEST(Guide, LeadsToWhatIsRareAndStrikesSoonAfter) {
  RunGuide guide = experienced();
  int fresh = 0;
  int to_rare = 0;
  for (std::uint64_t seed = 100; seed < 130; ++seed) {
    const TestPlan next = guide.next(plan_of(seed));
    if (next == plan_of(seed)) ++fresh;
    if (next.seed != 11) continue;
    ++to_rare;
    ASSERT_EQ(next.branches.size(), 1U);
    EXPECT_EQ(next.branches[0].after, 5);
    EXPECT_GT(next.branches[0].time, 9 * kSecond);
    EXPECT_LE(next.branches[0].time, 9 * kSecond + 200 * kMillisecond);
  }
  EXPECT_GT(fresh, 5);
  EXPECT_GT(to_rare, 5);
}

// Whatever comes of branches of branches can be run, and typed.
TEST(Guide, EveryPlanIsOne) {
  RunGuide guide = experienced();
  std::size_t most = 0;
  for (std::uint64_t seed = 100; seed < 400; ++seed) {
    const TestPlan next = guide.next(plan_of(seed));
    most = std::max(most, next.branches.size());
    EXPECT_TRUE(std::ranges::is_sorted(next.branches, {}, &Branch::time));
    EXPECT_TRUE(std::ranges::is_sorted(next.branches, std::ranges::less_equal(), &Branch::after));
    EXPECT_EQ(cli::plan_of(repeat_arguments(next)), next);
    const int faults = next.branches.empty() ? 1 : next.branches.back().after;
    const Time time = next.branches.empty() ? kSecond : next.branches.back().time;
    guide.learn(next, {{seed, time + kSecond, faults + 2}});
  }
  EXPECT_GE(most, 2U);
}

TEST(Guide, ChoosesTheSameAgain) {
  RunGuide one = experienced();
  RunGuide other = experienced();
  for (std::uint64_t seed = 100; seed < 130; ++seed) {
    EXPECT_EQ(one.next(plan_of(seed)), other.next(plan_of(seed)));
  }
}

}  // namespace
}  // namespace faultline::guide_test
