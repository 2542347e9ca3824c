// Tests which runs a sweep puts off if its search has a budget.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "harness/search/sweep/sweep.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::sweep::sweep_budget_test {
namespace {

using testing::ElementsAre;

class SweepWithRepeat : public testing::Test {
 protected:
  static Scenarios scenarios() {
    Scenarios all{.repeats = 1};
    for (const char* name : {"a", "b", "a with size=small"}) {
      TestPlan& plan = all.plans.emplace_back();
      plan.target = "etcd";
      plan.environment = "virtual";
      plan.nodes = 3;
      plan.scenario = "steps: [writes: 1, restart: all]";
      plan.scenario_name = name;
    }
    return all;
  }
  void play(std::size_t position, bool passes) {
    TrialOutcome outcome;
    for (char file = 'a'; file <= 'z'; ++file) {
      outcome.survey += fmt::format(R"({{"step":1,"since-ns":0,"point":"write {}","nodes":"n1",)"
                                    R"("count":1,"role":"leader","after":"","subject":false,)"
                                    R"("needed":false,"takes-space":false,"repeated":false}})"
                                    "\n",
                                    file);
    }
    sweep_.take(position, outcome);
    sweep_.note(position, passes);
  }

  ScratchDirectory folder_;
  Sweep sweep_{scenarios(), folder_.path(), {}};
};

TEST_F(SweepWithRepeat, TheBestCasesDoNotWaitForItAndAvoidWhatTheirSurveyDid) {
  sweep_.note_avoided(0, {"call:txn"});
  play(0, true);
  play(2, true);
  EXPECT_THAT(sweep_.open_surveys(), ElementsAre(4));
  int cases = 0;
  for (; const auto trial = sweep_.propose_case(); ++cases) {
    const TestPlan& plan = trial->test.plan;
    EXPECT_EQ(std::ranges::contains(plan.avoided, "call:txn"), plan.scenario_name == "a");
  }
  EXPECT_GT(cases, 100);
}

TEST_F(SweepWithRepeat, TheCasesOfACostlySurveyComeLast) {
  play(0, true);
  play(2, true);
  sweep_.note_cost(0, 20);
  for (const std::size_t position : {2, 4}) sweep_.note_cost(position, 1);
  std::string scenarios;
  while (const auto trial = sweep_.propose_case()) scenarios += trial->test.plan.scenario_name;
  EXPECT_THAT(scenarios, testing::MatchesRegex("b+a+"));
}

TEST_F(SweepWithRepeat, AScenarioThatCannotBePlayedIsNotTriedMoreGently) {
  sweep_.note_unplayable(0);
  play(0, false);
  play(2, false);
  EXPECT_THAT(sweep_.open_surveys(), ElementsAre(3, 4));
}

TEST_F(SweepWithRepeat, WhatIsLikelyToFailIsPutOffWhileFailuresAreSpared) {
  sweep_.note_unplayable(0);
  play(0, false);
  play(2, true);
  for (int i = 0; i < 2; ++i) sweep_.note(sweep_.propose_case()->id, false);
  sweep_.spare_failures(true);
  EXPECT_FALSE(sweep_.propose_survey().has_value());
  EXPECT_FALSE(sweep_.propose_case().has_value());
  sweep_.spare_failures(false);
  EXPECT_EQ(sweep_.propose_survey()->id, 4);
  EXPECT_TRUE(sweep_.propose_case().has_value());
}

}  // namespace
}  // namespace faultline::sweep::sweep_budget_test
