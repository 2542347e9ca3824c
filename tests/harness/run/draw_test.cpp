#include "harness/plan/draw.hpp"
#include "harness/cli/plan_flags.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/generators/generators.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t kSeeds = 10'000;

const Pool kPool{{{"partition", 75}, {"packet"}, {"kill"}, {"pause"}, {"clock", 20}},
                 {{"snapshot-every=100", "snapshot-every=10"}, {"reads=index", "reads=lease"}}};

TestPlan drawn(std::uint64_t seed, const Request& request = {}, const Pool& pool = kPool) {
  TestPlan plan = request.values;
  plan.seed = seed;
  if (!request.has(&TestPlan::nodes)) plan.nodes = draw_nodes(request, plan, 3);
  draw_options(request, pool, plan);
  return plan;
}

Request with(const std::string& options) {
  return cli::request_of("test " + options);
}

TEST(Swarm, IsTheDefaultInSimOnly) {
  EXPECT_TRUE(drawn(1).swarm);
  EXPECT_FALSE(drawn(1, with("--env local")).swarm);
  EXPECT_TRUE(drawn(1, with("--env local --swarm")).swarm);
}

TEST(Swarm, DrawsNothingThatIsAvoidedAsLongAsAFaultIsLeft) {
  const Pool pool{{{"partition", 50, 1}, {"kill", 50, 1}}, {{"a=1", "a=2"}}};
  for (std::uint64_t seed = 1; seed < 50; ++seed) {
    const TestPlan made = drawn(seed, with("--avoid kill,partition,a=1,a=2"), pool);
    EXPECT_THAT(made.nemeses, testing::ElementsAre("partition"));
    EXPECT_THAT(made.settings, testing::ElementsAre("a=2"));
  }
}

TEST(Swarm, AGivenRateIsSteady) {
  const Pool pool{.nemeses = {{"kill", 50, 1}}, .has_points = true};
  int with_bursts = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    with_bursts += drawn(seed, with("--env virtual --walk 0"), pool).burst > 0 ? 1 : 0;
    EXPECT_EQ(drawn(seed, with("--env virtual --rate 200"), pool).burst, 0);
  }
  EXPECT_GT(with_bursts, 70);
  EXPECT_LT(with_bursts, 99);
}

TEST(Swarm, WithoutItEverySeedHasTheSame) {
  const Request plain = with("--no-swarm --no-all-lead --no-agreement");
  EXPECT_EQ(drawn(1, plain), TestPlan{});
  EXPECT_EQ(drawn(2, plain), TestPlan{.seed = 2});
  const TestPlan local = drawn(1, with("--env local --nodes 3"));
  EXPECT_EQ(local.rate, 500);
  EXPECT_EQ(local.concurrency, 6);
  EXPECT_EQ(local.threads_per_key, 3);
}

// Seed 1 draws these faults by chance. Newcomers see that run first, so new odds should keep it.
TEST(Swarm, TheFirstRunOfTheReadmeHasTheUsualFaults) {
  EXPECT_EQ(cli::plan_of("test").nemeses, TestPlan().nemeses);
}

TEST(Swarm, DrawsWhatCanBeRun) {
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    const TestPlan plan = drawn(seed);
    EXPECT_TRUE(gen::check_key_groups(plan.concurrency, plan.threads_per_key));
    EXPECT_FALSE(plan.nemeses.empty());
    EXPECT_TRUE(std::ranges::is_sorted(plan.nemeses, {}, [](const std::string& name) {
      return std::ranges::find(kPool.nemeses, name, &Pool::Nemesis::name);
    })) << "in the order of the pool";
    EXPECT_THAT(plan.settings.size(), 2U);
    EXPECT_GE(plan.nodes, 3);
    EXPECT_LE(plan.nodes, 7);
    EXPECT_GE(plan.nemesis_interval, 50 * kMillisecond);
    EXPECT_GE(plan.rate, 50);
    EXPECT_GE(plan.values, 2);
    EXPECT_EQ(plan.time_limit, TestPlan{}.time_limit);
  }
}

TEST(Swarm, WhatIsGivenStaysAndChangesNothingElse) {
  // No swarm draws these values.
  for (const char* option : {"--nodes 9", "--rate 1", "--nemesis none", "--nemesis-interval 9",
                             "--latency 1", "--ops-per-key 1", "--values 1", "--set none"}) {
    const Request request = with(option);
    for (std::uint64_t seed = 0; seed < 100; ++seed)
      EXPECT_EQ(drawn(seed, request), with_only(request.values, request.given, drawn(seed)))
          << option;
  }
}

TEST(Swarm, ProcessesFitWhatIsGivenOfThem) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    for (int number = 1; number <= 30; ++number) {
      TestPlan plan = drawn(seed, Request().with(&TestPlan::concurrency, number));
      EXPECT_EQ(plan.concurrency, number);
      EXPECT_EQ(number % plan.threads_per_key, 0);
      plan = drawn(seed, Request().with(&TestPlan::threads_per_key, number));
      EXPECT_EQ(plan.threads_per_key, number);
      EXPECT_EQ(plan.concurrency % number, 0);
    }
  }
}

TEST(Swarm, EachFieldIsDrawnByItself) {
  // The seeds draw every combination of a rate and a number of nodes.
  std::set<int> rates;
  std::set<int> nodes;
  std::set<std::pair<int, int>> pairs;
  std::set<std::vector<std::string>> mixes;
  std::set<std::vector<std::string>> settings;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    const TestPlan plan = drawn(seed);
    rates.insert(plan.rate);
    nodes.insert(plan.nodes);
    pairs.emplace(plan.rate, plan.nodes);
    mixes.insert(plan.nemeses);
    settings.insert(plan.settings);
  }
  EXPECT_GT(rates.size(), 1U);
  EXPECT_GT(nodes.size(), 1U);
  EXPECT_EQ(pairs.size(), rates.size() * nodes.size());
  EXPECT_EQ(mixes.size(), 31U) << "every subset but the empty one";
  EXPECT_EQ(settings.size(), 4U);
}

TEST(Swarm, RealProgramsMostlyHaveOneOrTwoKindsOfFaults) {
  Pool pool = kPool;
  for (Pool::Nemesis& one : pool.nemeses) one.share = one.name == "clock" ? 0 : 2;
  std::map<std::size_t, int> counts;
  std::set<std::string> kinds;
  for (std::uint64_t seed = 0; seed < 1'000; ++seed) {
    const TestPlan plan = drawn(seed, with("--env local"), pool);
    ++counts[plan.nemeses.size()];
    kinds.insert(plan.nemeses.begin(), plan.nemeses.end());
    EXPECT_EQ(drawn(seed, with("--env local --no-swarm"), pool).nemeses, TestPlan{}.nemeses);
  }
  EXPECT_GT(counts[1] + counts[2], 900);
  EXPECT_GT(counts[2], 100);
  EXPECT_THAT(kinds, testing::ElementsAre("kill", "packet", "partition", "pause"))
      << "the clock has no share";
  EXPECT_THAT(drawn(1, with("--env local --nemesis clock"), pool).nemeses,
              testing::ElementsAre("clock"));
}

TEST(Swarm, WhatBreaksNothingComesAlongWithFaults) {
  const Pool pool{{{"partition", 75, 3}, {"compaction", 33, 8, true}, {"kill", 50, 3}}, {}};
  int along = 0;
  int alone = 0;
  for (std::uint64_t seed = 0; seed < 1'000; ++seed) {
    const TestPlan plan = drawn(seed, with("--env local"), pool);
    if (std::ranges::count(plan.nemeses, "compaction") == 0) continue;
    ++(plan.nemeses.size() == 1 ? alone : along);
  }
  EXPECT_NEAR(along, 375, 50);
  EXPECT_NEAR(alone, 275, 50);
}

TEST(Swarm, WithoutAPoolTheFaultsAreThoseOfThePlainMix) {
  EXPECT_EQ(drawn(1, {}, {}).nemeses, TestPlan{}.nemeses);
}

}  // namespace
}  // namespace faultline
