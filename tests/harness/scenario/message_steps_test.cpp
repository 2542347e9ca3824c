// Plays the steps about messages, elections and forbidden lines in the simulator.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "tests/harness/scenario/playing.hpp"

namespace faultline::scenario::message_steps_test {
namespace {

using playing::plan_playing;
using playing::play;
using testing::ElementsAre;
using testing::HasSubstr;

// Returns the rules in force after each change.
std::vector<std::string> rules_of(const RunInMemory& run) {
  std::vector<std::string> changes;
  for (const Op& op : run.history) {
    if (!is_fault_or_cure(op) || fault_kind_of(op.f)->name != kMessageNemesis) continue;
    const FaultOp fault = *FaultOp::of(op);
    std::vector<std::string> texts;
    for (const MessageRule& rule : fault.rules) texts.push_back(rule.text());
    changes.push_back(fmt::format("{}", fmt::join(texts, "; ")));
  }
  return changes;
}

TEST(MessageSteps, AddUpAndEndOneByOne) {
  const RunInMemory run = play(
      "hold: {from: n1}, drop: {message: [vote, append], between: [n2, n3], count: 2}, "
      "allow: {message: vote, to: n2}, heal: n3, allow");
  EXPECT_THAT(rules_of(run),
              ElementsAre("hold all n1>n2 n1>n3",
                          "drop vote,append n2>n3 n3>n2 first 2; hold all n1>n2 n1>n3",
                          "drop vote,append n2>n3 first 2; drop append n3>n2 first 2; "
                          "hold all n1>n3; hold !vote n1>n2",
                          "hold !vote n1>n2", ""));
  const std::vector<FaultPeriod> periods = fault_periods(run.history);
  ASSERT_EQ(periods.size(), 4U);
  for (std::size_t i = 1; i < periods.size(); ++i) EXPECT_LE(periods[i - 1].to, periods[i].from);
}

TEST(MessageSteps, WarnOfANameThatNoMessageHas) {
  EXPECT_THAT(play("write: 1, hold: vote_reply, write: 2").steps,
              testing::ContainsRegex("WARNING: 'hold' did nothing for 'vote_reply'.*vote-reply"));
  EXPECT_THAT(play("write: 1, hold: [snapshot, entries-reply], allow, write: 2").steps,
              testing::Not(testing::HasSubstr("WARNING")));
}

TEST(MessageSteps, ElectTheChosenNodeAndRestoreTheRules) {
  for (const char* target : {"raft", "paxos"}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      const RunInMemory run = play(
          "name: {a: follower}, await: 1s, hold: {message: none, from: n1, to: n2}, elect: a, "
          "await: {leader: a, within: 1s, expect: ok}, elect: a, write: 2, "
          "stand: {nodes: follower, until: pre-vote}",
          {.target = target, .seed = seed, .nodes = 3});
      EXPECT_EQ(run.report.verdict, Verdict::valid) << target << seed << run.report.reason;
      const auto steers = testing::StartsWith("hold none n1>n2; drop ");
      const std::string held = "hold none n1>n2";
      EXPECT_THAT(rules_of(run), ElementsAre(held, steers, held, steers, held, ""));
    }
  }
}

TEST(MessageSteps, HaveTheirVerdicts) {
  const std::string stale = "name: {a: follower}, isolate: a, write: 2, heal, ";
  const std::string one_vote =
      "hold: [vote, pre-vote], kill: leader, await: {message: [vote, "
      "pre-vote], count: 2}, ";
  const std::vector<std::tuple<std::string, Verdict, std::string>> cases{
      {one_vote + "allow, await: new-leader", Verdict::valid, ""},
      {one_vote + "await: {new-leader, within: 3s}", Verdict::unknown, "no new leader"},
      {"name: {a: leader}, drop: {between: [a, others]}, write: 2", Verdict::valid, ""},
      {"await: {message: votes, within: 1s}", Verdict::unknown, "kinds so far: "},
      {"await: {message, count: 100000, within: 1s, expect: ok}", Verdict::invalid, "only "},
      {"drop: {to: n1, from: n1}", Verdict::unknown, "it names no link"},
      {"allow: vote", Verdict::unknown, "nothing to allow"},
      {"stand: leader", Verdict::unknown, "leads already"},
      {stale + "elect: {nodes: a, within: 1ms}", Verdict::unknown, "elect"},
      {stale + "elect: {nodes: a, within: 1ms, expect: any}, write: 3", Verdict::valid, ""}};
  for (const auto& [steps, verdict, reason] : cases) {
    const Report report = play(steps).report;
    EXPECT_EQ(report.verdict, verdict) << steps << report.reason;
    EXPECT_THAT(report.reason, HasSubstr(reason)) << steps;
  }
}

// Each line of a simulated node begins with a time, so it has a dot.
TEST(ForbiddenLines, CountFromTheirStepOn) {
  const Report logged = play("expect: {never: '.', nodes: n2}, restart: all, write: 2").report;
  EXPECT_EQ(logged.verdict, Verdict::invalid);
  EXPECT_THAT(logged.reason, HasSubstr("is not met: n2 logged '"));
  EXPECT_EQ(play("expect: {never: no such line}, restart: all").report.verdict, Verdict::valid);
}

TEST(MessageSteps, AreCheckedBeforeTheRun) {
  const auto obstacle = [](const std::string& steps, int nodes) {
    const TestPlan plan = plan_playing(steps, {.nodes = nodes});
    const auto found = find_obstacle(require(steps_of(plan)), plan);
    return found ? found->what : "";
  };
  EXPECT_EQ(obstacle("hold: vote, await: message, elect: follower, allow", 3), "");
  EXPECT_THAT(obstacle("elect: followers", 3), HasSubstr("takes one node"));
  EXPECT_THAT(obstacle("drop", 1), HasSubstr("a single node"));
  EXPECT_THAT(obstacle("release: vote", 3), HasSubstr("'allow'"));
}

TEST(MessageSteps, NameNoKindThatCannotBeRead) {
  for (const std::string steps : {"drop: entries", "hold: vote", "elect: follower"}) {
    TestPlan plan = plan_playing(steps);
    plan.environment = "virtual";
    const auto found = find_obstacle(require(steps_of(plan)), plan);
    EXPECT_THAT(found ? found->what : "", HasSubstr("only with --env sim")) << steps;
  }
}

}  // namespace
}  // namespace faultline::scenario::message_steps_test
