#include "harness/search/shrink/step_edits.hpp"

#include <gtest/gtest.h>

#include <set>

#include "harness/core/errors.hpp"
#include "harness/core/rng.hpp"
#include "harness/plan/failure_rate.hpp"
#include "harness/scenario/random/walk.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline::step_edits_test {
namespace {

StepList read(const std::string& list) {
  return require(scenario::read_scenario("steps: [" + list + "]")).steps;
}

std::string text_of(const StepList& steps) {
  return to_yaml(scenario::Scenario{.steps = steps});
}

std::string only(const std::string& list, const std::set<std::size_t>& positions) {
  return text_of(kept_steps(read(list), [&](std::size_t at) { return positions.contains(at); }));
}

TEST(StepEdits, AStepKeepsTheNearestStepThatGivesItsName) {
  const std::string list =
      "name: {a: leader}, name: {a: follower}, name: {b: all except a}, kill: b, heal";
  EXPECT_EQ(only(list, {3}),
            text_of(read("name: {a: follower}, name: {b: all except a}, kill: b")));
  EXPECT_EQ(only(list, {0, 3}),
            text_of(read("name: {a: leader}, name: {b: all except a}, kill: b")));
  EXPECT_EQ(only(list, {4}), text_of(read("heal")));
}

TEST(StepEdits, AGroupGoesWithItsLastStep) {
  const std::string list = "writes, beside: [kill: leader, read]";
  EXPECT_EQ(only(list, {0, 1}), text_of(read("writes")));
  EXPECT_EQ(only(list, {1, 3}), text_of(read("beside: [read]")));
}

TEST(StepEdits, AnyPartOfAWalkCanBeRead) {
  using scenario::WalkSetup;
  const WalkSetup setup{{"partition", "kill", "pause", "message"},
                        WalkSetup::peers | WalkSetup::leader | WalkSetup::raft | WalkSetup::clients,
                        kSecond,
                        10};
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    Rng rng(seed);
    const StepList part =
        kept_steps(draw_walk(setup, rng).steps, [&rng](std::size_t) { return rng.chance(1, 4); });
    const auto again = scenario::read_scenario(text_of(in_loop(part, 8)));
    EXPECT_TRUE(again) << "seed " << seed << ": " << again.error().message;
  }
}

TEST(StepEdits, NothingIsExpectedOfAShorterTest) {
  EXPECT_EQ(text_of(without_expectations(read(
                "{write: 1, expect: fail}, read: {returns: 1}, expect: elections <= 1, heal"))),
            text_of(read("{write: 1, expect: any}, read, heal")));
}

TEST(StepEdits, AWipeKeepsItsWaitsAndGetsNoLoop) {
  const StepList steps = read("writes: 2, await: caught-up, wipe: follower, kill: leader");
  EXPECT_FALSE(can_loop(steps));
  EXPECT_FALSE(is_fair(read("writes: 2, wipe: follower, kill: leader"), steps));
  EXPECT_FALSE(is_fair(read("await: caught-up, kill: leader"), steps)) << "nothing is written";
  EXPECT_TRUE(is_fair(read("writes: 2, kill: leader"), steps));
  EXPECT_TRUE(can_loop(read("writes: 2, kill: leader")));
}

TEST(StepEdits, EachTurnWritesAndHeals) {
  EXPECT_EQ(text_of(in_loop(read("kill: leader"), 3)),
            text_of(read("repeat: {times: 3, steps: [writes: 2, kill: leader, heal]}")));
  EXPECT_EQ(text_of(in_loop(read("writes: 5, kill: leader"), 1)),
            text_of(read("writes: 5, kill: leader")));
}

TEST(FailureRateText, IsReadOnlyIfItIsWhole) {
  EXPECT_EQ(FailureRate::parse("9 of 10").value_or(FailureRate()).text(), "9 of 10 runs");
  for (const char* wrong : {"", "9", "11 of 10", "-1 of 3", "1 of 3x", " of ", "1 of 99999999999"})
    EXPECT_FALSE(FailureRate::parse(wrong)) << wrong;
  EXPECT_EQ((FailureRate{1, 1}).runs_to_rule_out(), 13);
  EXPECT_FALSE((FailureRate{0, 10}).runs_to_rule_out());
  EXPECT_FALSE((FailureRate{1, 100}).runs_to_rule_out());
}

}  // namespace
}  // namespace faultline::step_edits_test
