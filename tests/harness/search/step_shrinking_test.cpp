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
  const bool loops = steps.front().verb == scenario::Verb::repeat;
  const StepList& turn = loops ? steps.front().steps : steps;
  const auto pause = std::ranges::find(turn, scenario::Verb("pause"), &scenario::Step::verb);
  const bool is_exposed =
      std::ranges::count(pause, turn.end(), scenario::Verb::kill, &scenario::Step::verb) > 0;
  Rng rng(plan.seed);
  std::vector<Finding> findings;
  for (auto left = loops ? steps.front().get("times").integer() : 1; left > 0; --left) {
    if (is_exposed && findings.empty() && rng.chance(percent, 100)) findings = {{"lost", "why"}};
  }
  TrialOutcome outcome;
  outcome.judgement.report = with_only_part(conclude("check", findings));
  return outcome;
}

Draft draft_of(const std::string& text) {
  Draft draft =
      Draft::of({}, option_set(&TestPlan::nodes), require(scenario::read_scenario(text))).value();
  draft.turns = 1;
  return draft;
}

std::optional<ShrunkSteps> shrunk(const Draft& draft, std::uint32_t percent,
                                  std::vector<Draft> stand_ins = {}) {
  const RunnerOptions runner{
      .end = std::chrono::steady_clock::now() + std::chrono::hours(1),
      .run = [=](const Trial& trial, const auto&) { return play(trial.test.plan, percent); }};
  OtherFailures others;
  return shrink_steps({{draft}, {{{"check", "lost"}}}, runner, {}, std::move(stand_ins)}, others)
      .found;
}

std::optional<ShrunkSteps> shrunk(std::uint32_t percent) {
  std::string text = "lenient: true\nsteps:\n";
  for (int i = 0; i < 12; ++i) {
    text += "- isolate: any\n- await: 10ms\n- heal\n";
    text += i == 3 ? "- pause: leader\n" : i == 9 ? "- kill: follower\n" : "";
  }
  return shrunk(draft_of(text), percent);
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

TEST(StepShrinking, AFailureThatNoOtherSeedHitsShrinksWithItsOwn) {
  std::string text = "lenient: true\nsteps:\n- pause: leader\n";
  for (int i = 0; i < 8; ++i) text += "- isolate: any\n- await: 10ms\n- heal\n";
  Draft draft = draft_of(text + "- kill: follower\n- await: 20ms\n");
  draft.turns = 0;
  std::optional<std::uint64_t> lucky;
  const auto run = [&lucky](const Trial& trial, const auto&) {
    const TestPlan& plan = trial.test.plan;
    if (!lucky) lucky = plan.seed;
    return play(plan, plan.seed == lucky ? 100 : 0);
  };
  const RunnerOptions runner{.end = std::chrono::steady_clock::now() + std::chrono::hours(1),
                             .run = run};
  OtherFailures others;
  const ShrunkSteps found =
      shrink_steps({{draft}, {{{"check", "lost"}}}, runner}, others).found.value();
  EXPECT_THAT(found.run.plan.scenario.text(),
              testing::EndsWith("  - pause: leader\n  - kill: follower\n"));
  EXPECT_LE(count_steps(scenario::steps_of(found.run.plan)->steps), 3U);
  EXPECT_EQ(found.run.plan.seed, lucky);
  EXPECT_EQ(found.rate.failed, 0);
}

TEST(StepShrinking, AStandInIsOnlyForStepsThatDoNotFailAndHasNoCause) {
  const Draft passing = draft_of("lenient: true\nsteps:\n- pause: leader\n");
  const Draft failing = draft_of("lenient: true\nsteps:\n- pause: leader\n- kill: follower\n");
  EXPECT_FALSE(shrunk(failing, 100, {failing}).value().is_stand_in);
  const ShrunkSteps found = shrunk(passing, 100, {passing, failing}).value();
  EXPECT_TRUE(found.is_stand_in);
  EXPECT_EQ(found.cause, "");
}

TEST(StepShrinking, WithoutAFailureThereIsNoTest) {
  EXPECT_FALSE(shrunk(0));
}

}  // namespace
}  // namespace faultline::step_shrinking_test
