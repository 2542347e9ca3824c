// The search of shrink_steps.hpp, against systems that are made up: no run takes place.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/rng.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/shrink/shrink_steps.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline::step_shrinking_test {
namespace {

using testing::HasSubstr;

// A turn fails with that chance if it has a pause, and a kill after it.
TrialOutcome play(const TestPlan& plan, std::uint32_t percent) {
  const StepList& steps = scenario::steps_of(plan)->steps;
  const bool loops = steps.front().verb == "repeat";
  const StepList& turn = loops ? steps.front().steps : steps;
  const auto pause = std::ranges::find(turn, "pause", &scenario::Step::verb);
  const bool is_exposed = std::ranges::count(pause, turn.end(), "kill", &scenario::Step::verb) > 0;
  Rng rng(plan.seed);
  std::vector<Finding> findings;
  for (auto left = loops ? steps.front().get("times").integer() : 1; left > 0; --left) {
    if (is_exposed && findings.empty() && rng.chance(percent, 100)) findings = {{"lost", "why"}};
  }
  TrialOutcome outcome;
  outcome.judgement.report = with_only_part(conclude("check", findings));
  return outcome;
}

std::optional<ShrunkSteps> shrunk(std::uint32_t percent) {
  std::string text = "lenient: true\nsteps:\n";
  for (int i = 0; i < 12; ++i) {
    text += "- isolate: any\n- await: 10ms\n- heal\n";
    text += i == 3 ? "- pause: leader\n" : i == 9 ? "- kill: follower\n" : "";
  }
  TestPlan plan;
  Draft draft = Draft::of(plan, {"--nodes"}, require(scenario::read_scenario(text))).value();
  draft.turns = 1;
  const RunnerOptions runner{
      .end = std::chrono::steady_clock::now() + std::chrono::hours(1),
      .run = [=](const Trial& trial, const auto&) { return play(trial.test.plan, percent); }};
  OtherFailures others;
  return shrink_steps({{draft}, {{{"check", "lost"}}}, runner}, others).found;
}

TEST(StepShrinking, ASureFailureNeedsNoLoopAndNoMoreNodes) {
  const ShrunkSteps found = shrunk(100).value();
  EXPECT_EQ(found.run.plan.scenario.text(),
            "lenient: true\nsteps:\n  - writes: 2\n  - pause: leader\n  - kill: follower\n");
  EXPECT_EQ(found.run.plan.nodes, 3);
  EXPECT_EQ(found.rate.failed, found.rate.tried);
  EXPECT_EQ(found.cause, "raft: kill, pause");
}

TEST(StepShrinking, ARareFailureGetsALoopThatFailsWithNearlyEverySeed) {
  for (const std::uint32_t percent : {5U, 15U, 40U}) {
    TestPlan plan = shrunk(percent).value().run.plan;
    EXPECT_THAT(plan.scenario.text(), HasSubstr("repeat: "));
    EXPECT_LE(count_steps(scenario::steps_of(plan)->steps), 10U) << plan.scenario.text();
    int failed = 0;
    for (plan.seed = 900'000; plan.seed < 900'100; ++plan.seed)
      failed += play(plan, percent).verdict() == Verdict::invalid ? 1 : 0;
    EXPECT_GE(failed, 95) << percent << " %";
  }
}

TEST(StepShrinking, WithoutAFailureThereIsNoTest) {
  EXPECT_FALSE(shrunk(0));
}

}  // namespace
}  // namespace faultline::step_shrinking_test
