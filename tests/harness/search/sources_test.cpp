// Tests the loop of a search, how its sources share a budget, and the settings that a sweep tries.
#include <gmock/gmock.h>

#include <array>
#include <set>

#include "harness/core/rng.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/plans/scenario_order.hpp"
#include "harness/search/campaign/plans/setting_pairs.hpp"
#include "harness/search/campaign/plans/swept_scenarios.hpp"
#include "harness/search/engine/shared_budget.hpp"
#include "targets/engine/setting.hpp"
#include "tests/harness/registry/folders.hpp"

namespace faultline::sources_test {
namespace {

using testing::ElementsAre;
using testing::IsSupersetOf;

// The id of a trial says what it costs, in tenths of a second.
struct CountingSource final : RunSource {
  CountingSource(std::size_t its_cost, std::size_t its_limit) : cost(its_cost), limit(its_limit) {}

  std::optional<Trial> propose() override { return Trial{.id = cost + 100 * begun++}; }
  bool see(FinishedTrial finished) override {
    used += finished.outcome.cpu_seconds;
    return ++seen < limit;
  }

  std::size_t cost;
  std::size_t limit;
  std::size_t begun = 0;
  std::size_t seen = 0;
  double used = 0;
};

TrialOutcome with_cost(const Trial& trial, const TrialSetting& /*setting*/) {
  return {.cpu_seconds = static_cast<double>(trial.id % 100) / 10};
}

TEST(SharedBudget, GivesEachSourceTheSameTimeUntilOneEndsTheSearch) {
  std::array sources{CountingSource(10, 1000), CountingSource(70, 20), CountingSource(3, 1000)};
  SharedBudget budget(SharedBudget::Unit::cpu_seconds);
  for (CountingSource& source : sources) budget.add(source);
  Runner runner({.run = with_cost});
  search(runner, budget, Outcomes::as_they_end);
  EXPECT_EQ(sources[1].seen, 20U);
  for (const CountingSource& source : sources) EXPECT_NEAR(source.used, 140, 7.001);
}

TEST(SharedBudget, GivesMoreTimeToASourceWithMoreWeight) {
  std::array sources{CountingSource(10, 100), CountingSource(5, 1000)};
  SharedBudget budget(SharedBudget::Unit::cpu_seconds);
  budget.add(sources[0], 2);
  budget.add(sources[1], 0.5);
  Runner runner({.run = with_cost});
  search(runner, budget, Outcomes::as_they_end);
  EXPECT_NEAR(sources[1].used, 25, 0.501);
}

TEST(SharedBudget, SpreadsTheRunsThatBeginTogetherAndCountsEarlierOnes) {
  std::array sources{CountingSource(1, 9), CountingSource(2, 9), CountingSource(3, 9)};
  SharedBudget budget(SharedBudget::Unit::runs);
  for (CountingSource& source : sources) budget.add(source);
  budget.charge(sources[0], 60);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(budget.propose());
  EXPECT_THAT((std::array{sources[0].begun, sources[1].begun, sources[2].begun}),
              ElementsAre(1, 2, 2));
}

std::set<std::pair<std::string, std::string>> pairs_in(const std::vector<SettingChoices>& rows) {
  std::set<std::pair<std::string, std::string>> pairs;
  for (const SettingChoices& row : rows) {
    for (const std::string& one : row) {
      for (const std::string& other : row) pairs.emplace(one, other);
    }
  }
  return pairs;
}

TEST(SettingPairs, AreAllInAFewRowsThatBeginWithTheDefaults) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Rng rng(seed);
    std::vector<SettingChoices> settings(rng.below(7));
    SettingChoices defaults;
    std::size_t choices = 0;
    std::size_t within = 0;  // So many pairs are of two choices of the same setting.
    for (SettingChoices& setting : settings) {
      for (std::size_t left = 1 + rng.below(4); left > 0; --left)
        setting.push_back(std::to_string(choices++));
      defaults.push_back(setting.front());
      within += setting.size() * (setting.size() - 1);
    }
    const std::vector<SettingChoices> rows = rows_with_all_pairs(settings);
    ASSERT_EQ(rows.front(), defaults);
    ASSERT_EQ(pairs_in(rows).size(), choices * choices - within) << seed;
    ASSERT_LE(rows.size(), 32U) << seed;  // All combinations may be 4,096.
  }
}

constexpr const char* kSettings = R"("nodes": 3, "env": "virtual", "settings": {
    "pre-vote": {"choices": ["on", "off"], "drawn": true},
    "every": {"range": [1, 1000], "default": 500, "drawn": true}})";

TEST(SweptSettings, AreTheDefaultsFirstWithAnySeedAndThenAllPairs) {
  const ScratchDirectory scratch;
  Request request;
  give(request, "--target", {write_folder(scratch / "kv", kSettings)});
  give(request, "--seed", {"7"});
  std::vector<SettingChoices> rows;
  for (const TestPlan& plan : swept_scenarios("all", request).plans) {
    if (plan.scenario_name == "crowd" || (!rows.empty() && rows.back() == plan.settings)) continue;
    rows.push_back(plan.settings);
  }
  ASSERT_GT(rows.size(), 2U);
  EXPECT_THAT(rows[0], ElementsAre("pre-vote=on", "every=500"));
  EXPECT_THAT(rows[1], ElementsAre("pre-vote=off", "every=1"));
  for (const char* every : {"every=1", "every=10", "every=100", "every=500", "every=1000"}) {
    using Pair = std::pair<std::string, std::string>;
    EXPECT_THAT(pairs_in(rows),
                IsSupersetOf({Pair("pre-vote=on", every), Pair("pre-vote=off", every)}));
  }
}

TEST(SweptSettings, BeginWithThoseThatMakeSnapshotsFrequent) {
  const ScratchDirectory scratch;
  const std::string snapshot = R"("snapshot": {"log": "saved", "set": ["every=10"]}, )";
  Request request;
  give(request, "--target", {write_folder(scratch / "kv", snapshot + kSettings)});
  const std::vector<TestPlan> plans = swept_scenarios("all", request).plans;
  EXPECT_THAT(plans.front().settings, ElementsAre("pre-vote=on", "every=10"));
  EXPECT_TRUE(std::ranges::any_of(
      plans, [](const TestPlan& plan) { return plan.scenario_name.ends_with("every=500"); }));
}

TEST(SweptScenarios, OfASingleNodeTakeTurnsWithThoseOfTheClusterBeforeAnySettingChanges) {
  const ScratchDirectory scratch;
  Request request;
  give(request, "--target",
       {write_folder(scratch / "kv", std::string(R"("min_nodes": 1, )") + kSettings)});
  std::string sizes;  // This has the number of nodes of each scenario with the default settings.
  bool has_other_settings = false;
  for (const TestPlan& plan : swept_scenarios("all", request).plans) {
    const bool is_default = plan.scenario_name.find(" with ") == std::string::npos;
    EXPECT_FALSE(is_default && has_other_settings) << plan.scenario_name;
    has_other_settings |= !is_default;
    if (is_default) sizes += std::to_string(plan.nodes);
  }
  EXPECT_TRUE(has_other_settings);
  EXPECT_THAT(sizes, testing::MatchesRegex("31+3+1.*3.*"));
}

TEST(SweptScenarios, WithATwinGetTwiceTheShare) {
  const auto plan = [](const char* name, const char* across) {
    TestPlan one{.scenario_name = name};
    one.scenario = fmt::format("workload: api\nsteps: [writes: 5, compare: {}]", across);
    return one;
  };
  const std::vector<TestPlan> plain(3, plan("p", "nodes"));
  const std::vector<TestPlan> twins(4, plan("t", "twin"));
  std::string order;
  for (const TestPlan& one : in_equal_shares({plain, twins})) order += one.scenario_name;
  EXPECT_EQ(order, "ptttptp");
}

TEST(SweptScenarios, BeginWithOneThatKillsAllNodes) {
  EXPECT_EQ(swept_scenarios("all", {}).plans.front().scenario_name, "first-start");
}

TestPlan plan_with(const std::string& name, const std::string& steps) {
  return {.nodes = 3, .scenario = "steps: [" + steps + "]", .scenario_name = name};
}

TEST(ScenarioOrder, CountsWorkAndWaitsButNoInstantSteps) {
  const auto cost = [](const std::string& steps) { return estimated_cost(plan_with("", steps)); };
  EXPECT_EQ(cost("writes: 5, name: {a: any}, isolate: a"), cost("writes: 5"));
  EXPECT_GT(cost("writes: 5, restart: all"), cost("writes: 5"));
  EXPECT_GT(cost("load, await: 4s"), 5 * cost("load, load: off, await: 4s"));
  EXPECT_EQ(cost("repeat: {times: 4, steps: [writes: 5]}"), cost("writes: 20"));
}

TEST(ScenarioOrder, LetsACostlyScenarioDelayNoCheapOnesOfAnotherList) {
  const std::vector cheap(4, plan_with("c", "writes: 25"));  // 30 each
  const std::vector costly{plan_with("A", "writes: 100"), plan_with("B", "writes: 100")};  // 75
  const auto order = [](const std::vector<std::vector<TestPlan>>& lists) {
    std::string names;
    for (const TestPlan& plan : in_equal_shares(lists)) names += plan.scenario_name;
    return names;
  };
  EXPECT_EQ(order({cheap, costly}), "ccAccB");
  EXPECT_EQ(order({{}, costly, cheap}), "AccccB");
}

TEST(CampaignRunner, TellsEachRunWhichFailuresNeedNoSecondRun) {
  const ScratchDirectory scratch;
  Request request;
  give(request, "--bug", {"stale-read"});
  const auto draw = std::bind_front(plan_of_seed, request);
  Campaign campaign;
  campaign.cells.push_back({.name = "raft", .options = "--bug stale-read"});
  campaign.seeds = *SeedSet::parse("1-8");
  CampaignSetup setup;
  setup.directory = scratch / "campaign";
  setup.cells.emplace_back(draw);
  setup.keep_going = true;
  bool has_failed = false;
  int later_runs = 0;
  Runner runner({.run = [&](const Trial& trial, const TrialSetting& setting) {
    EXPECT_EQ(!trial.confirmed_signs.empty(), has_failed);
    later_runs += has_failed ? 1 : 0;
    return run_trial(trial, setting);
  }});
  CampaignRunner(campaign, setup).run(runner, [&](const RunRecord& record) {
    has_failed |= record.verdict == Verdict::invalid;
  });
  EXPECT_GT(later_runs, 0);
}

TEST(SettingRange, TakesOnlyItsOwnNumbers) {
  const Setting setting{.name = "every", .values = {"500"}, .range = std::pair(1, 1000)};
  for (const char* value : {"1", "37", "1000"}) EXPECT_TRUE(setting.allows(value)) << value;
  for (const char* value : {"0", "1001", "037", "", "3x", "99999999999999999999"})
    EXPECT_FALSE(setting.allows(value)) << value;
}

}  // namespace
}  // namespace faultline::sources_test
