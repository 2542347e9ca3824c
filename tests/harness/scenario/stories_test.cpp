// Tests that a scenario plays what it says, or else says that it did not.
#include <gmock/gmock.h>

#include "harness/scenario/scenario_reader.hpp"
#include "harness/verdict/steps.hpp"
#include "tests/harness/scenario/playing.hpp"

namespace faultline::scenario::stories_test {
namespace {

using testing::HasSubstr;
using testing::Not;

const std::string kNames = "name: {l: leader, a: follower, b: follower}, await: 200ms, ";

RunInMemory play(const std::string& steps, TestPlan plan = {.nodes = 3}) {
  return playing::play(kNames + steps, std::move(plan));
}

struct Story {
  std::string steps;
  Verdict verdict;
  std::string reason = {};
};

void expect_verdicts(const std::vector<Story>& stories) {
  for (const auto& [steps, verdict, reason] : stories) {
    const RunInMemory run = play(steps);
    EXPECT_EQ(run.report.verdict, verdict) << steps << "\n" << run.steps << run.report.reason;
    EXPECT_THAT(run.report.reason, HasSubstr(reason)) << steps;
  }
}

// All messages of the handover have come before the first wait begins.
TEST(Stories, AWaitForAnotherKindNeedsALaterMessage) {
  const std::string past = "hand-over: a, await: 300ms, await: {message: vote";
  const std::string soon = ", within: 100ms}";
  expect_verdicts({
      {past + ", from: a}, await: {message: vote-reply" + soon, Verdict::valid},
      {past + "-reply}, await: {message: timeout-now" + soon, Verdict::unknown, "earlier wait"},
      {past + "-reply}, await: {message: timeout-now, expect: ok" + soon, Verdict::unknown},
      {past + "-reply, answer: yes, from: b}, await: {message: vote-reply, from: l" + soon,
       Verdict::valid},
      {past + ", expect: fail" + soon, Verdict::valid},
      {past + ", expect: fail, since: fault" + soon, Verdict::invalid},
      {past + "-reply}, await: {message: timeout-now, since: fault" + soon, Verdict::valid},
      {past + ", since: now" + soon, Verdict::unknown, "no such message"},
      {past + ", to: b}, await: {message: vote, to: l" + soon, Verdict::valid},
      {past + ", to: l}, await: {message: vote, to: b" + soon, Verdict::valid},
      {past + ", to: l}, await: {message: vote, to: l" + soon, Verdict::unknown},
  });
}

TEST(Stories, WaitsBesideEachOtherHaveNoOrder) {
  expect_verdicts(
      {{"hand-over: a, await: 300ms, beside: [await: {message: append, from: a}, "
        "[await: 10ms, await: {message: vote, within: 100ms}]]",
        Verdict::valid}});
}

TEST(Stories, ATermOfPaxosIsTheRoundOfABallot) {
  const std::string steps = "write: 2, await: {message: accept, term: 1..20, within: 1s}";
  EXPECT_EQ(play(steps, {.target = "paxos", .nodes = 3}).report.verdict, Verdict::valid);
}

TEST(Stories, AWaitForAnotherLineOfANodeNeedsALaterLine) {
  const std::string stands = "await: {log: stands for election, nodes: a, within: 100ms";
  const std::string leads = "await: {log: leads, nodes: a, within: 100ms";
  const std::string lead = "await: {log: lead, nodes: a, within: 100ms";
  const std::string past = "hand-over: a, await: 300ms, ";
  expect_verdicts({
      {past + stands + "}, " + leads + "}", Verdict::valid},
      {past + leads + "}, " + stands + "}", Verdict::unknown, "no line"},
      {past + leads + "}, " + stands + ", since: fault}", Verdict::valid},
      {past + stands + "}, " + lead + "}, " + lead + "}", Verdict::unknown, "earlier wait"},
      {past + stands + ", expect: fail}", Verdict::valid},
      {past + stands + ", since: now}", Verdict::unknown, "no line"},
  });
}

TEST(Stories, AStepChoosesMessagesByTheirFields) {
  const std::string elects = ", kill: l, await: {new-leader, within: 3s}";
  expect_verdicts({
      {"drop: {message: vote, term: newer}" + elects, Verdict::unknown, "no new leader"},
      {"drop: {message: vote, term: older}" + elects, Verdict::valid},
      {"drop: {term: 100..200}" + elects, Verdict::valid},
      {"drop: {message: vote-reply, answer: yes}" + elects, Verdict::unknown, "no new leader"},
      {"drop: {message: vote-reply, answer: no}" + elects, Verdict::valid},
      {"drop: vote-reply, allow: {answer: yes}" + elects, Verdict::valid},
      {"drop: vote-reply, allow: {answer: no}" + elects, Verdict::unknown, "no new leader"},
      {"drop: {message: vote, term: newer}, allow: vote" + elects, Verdict::valid},
      {"drop: {index: 4}, write: 2", Verdict::valid},
      {"drop: {index: 4}, write: 2, write: {value: 3, expect: ok}", Verdict::invalid, "not met"},
      {"await: {message: append, term: current, within: 1s}", Verdict::valid},
      {"await: {message: append, term: newer, within: 1s}", Verdict::unknown},
  });
}

TEST(Stories, TheMessageOfAHandoverHasOneNameInAnySpelling) {
  for (const std::string name : {"timeout-now", "TimeoutNow", "timeout_now"}) {
    const RunInMemory run = play("drop: " + name + ", hand-over: {nodes: a, expect: fail}");
    EXPECT_EQ(run.report.verdict, Verdict::valid) << name << run.report.reason;
    EXPECT_THAT(run.steps, Not(HasSubstr("WARNING")));
  }
}

TEST(Stories, ANodeThatStandsGetsPastItsPreVotes) {
  const std::string asks = ", await: {message: vote, from: a, within: 10ms}";
  expect_verdicts({
      {"stand: a" + asks, Verdict::valid},
      {"stand: a" + asks + ", write: {value: 2, expect: ok}", Verdict::valid},
      {"stand: a, await: {message: append, from: l, since: now, expect: ok}", Verdict::valid},
      {"stand: {nodes: a, until: pre-vote}" + asks, Verdict::unknown, "no such message"},
      {"hold: {message: pre-vote, from: a}, stand: a, await: {leader: l, within: 1ms}",
       Verdict::valid},
      {"stand: a, await: 1s, await: {leader: l, within: 1s, expect: ok}", Verdict::valid},
      {"expect: elections <= 1, stand: a, await: 1s, expect: elections <= 0", Verdict::valid},
      {"drop: {message: entries, to: a}, write: 2, stand: a", Verdict::valid},
      {"drop: {message: entries, to: a}, write: 2, stand: {nodes: a, until: vote, within: 3s}",
       Verdict::unknown, "no further than pre-votes"},
  });
}

TEST(Stories, AScenarioCanDemandThatSomethingDoesNotHappen) {
  expect_verdicts({
      {"await: {leader: a, within: 1s, expect: fail}", Verdict::valid},
      {"hand-over: a, await: {leader: a, within: 1s, expect: fail}", Verdict::invalid,
       "is not met: it happened"},
      {"await: {message: append, expect: fail}", Verdict::invalid, "it happened: from n"},
      {"elect: {nodes: a, expect: fail}", Verdict::invalid, "it happened"},
      {"demote: a, hand-over: {nodes: a, expect: fail}", Verdict::valid},
      {"hand-over: {nodes: a, expect: fail}", Verdict::invalid, "it happened"},
      {"drop: {message: entries, to: a}, write: 2, stand: {nodes: a, within: 3s, expect: fail}",
       Verdict::valid},
      {"elect: a, await: {new-leader, within: 1s, expect: fail}", Verdict::valid},
      {"kill: [l, b], hand-over: {nodes: a, expect: fail}", Verdict::unknown},
      {"stand: {nodes: l, expect: fail}", Verdict::unknown, "leads already"},
  });
  EXPECT_THAT(play("await: {message: vot, within: 1s, expect: fail}").steps, HasSubstr("WARNING"));
  const TestPlan lenient{.nodes = 3, .scenario = "lenient: true\n"};
  EXPECT_EQ(play("await: {message: append, expect: fail}", lenient).report.verdict,
            Verdict::invalid);
}

TEST(Stories, TheHandoversAfterTheLastStepMayLogAForbiddenLine) {
  const std::string never = "expect: {never: stands for election, nodes: a}, ";
  expect_verdicts({{never + "write: 2", Verdict::valid}, {never + "elect: a", Verdict::invalid}});
}

TEST(Stories, TheMembersMayShrinkToOneVoterAndChangeThroughAnyNode) {
  const std::string cut_off = "isolate: l, await: new-leader, remove-member: {nodes: a, via: l";
  expect_verdicts({
      {"remove-member: [a, b], kill: [a, b], write: 2, start, add-member: a, read", Verdict::valid},
      {"remove-member: [a, b], remove-member: l", Verdict::unknown, "too few voters"},
      {"remove-member: {nodes: a, via: l}", Verdict::valid},
      {cut_off + "}", Verdict::unknown, "did not happen"},
      {cut_off + ", wait: off}, remove-member: l", Verdict::valid},
  });
}

TEST(Stories, AChangeThatIsNotAwaitedReachesALeaderThatHasJustBeenCutOff) {
  expect_verdicts(
      {{"isolate: l, remove-member: {nodes: a, wait: off}, "
        "await: {log: changes who belongs, nodes: l, within: 5ms}",
        Verdict::valid}});
}

TEST(Stories, ALeaderThatCommitsWithALearnerInTheLastStepIsFound) {
  const std::string steps =
      "demote: a, write: 2, drop: {message: entries, to: b}, "
      "write: {value: 3, via: l}";
  EXPECT_EQ(play(steps).report.verdict, Verdict::valid);
  TestPlan plan = playing::plan_playing(kNames + steps);
  plan.bugs = {"learner-counts"};
  const Report report = run_in_memory(plan).report;
  const auto protocol = std::ranges::find(report.parts, "protocol", &Report::checker);
  EXPECT_THAT(protocol->reason, HasSubstr("besides that of the learner"));
}

TEST(Stories, ANodeHasAClientForEachOperationThatIsLeftOpen) {
  const std::string send = "writes: {count: 6, via: l, wait: off}";
  const std::string steps = play("isolate: l, " + send + ", " + send + ", heal").steps;
  EXPECT_THAT(steps, testing::ContainsRegex("6 sent\n.*6 sent"));
  EXPECT_THAT(steps, Not(HasSubstr("WARNING")));
  TestPlan few = playing::plan_playing(kNames + "isolate: l, " + send + ", heal");
  few.concurrency = 6;
  EXPECT_THAT(run_in_memory(few).steps, HasSubstr("has sent only 2 of 6 operations"));
}

TEST(Stories, ARunSaysIfItsSituationWasNotReached) {
  const TestPlan plan{.nodes = 3, .scenario = "situation: [deposed-leader, inherited-values]\n"};
  const RunInMemory calm = play("write: 2", plan);
  EXPECT_EQ(calm.report.verdict, Verdict::valid);
  EXPECT_EQ(text_of_unreached(calm.report),
            "the scenario did not reach its situation deposed-leader");
  const std::string deposes =
      "isolate: l, await: new-leader, writes: 1, connect: {from: l}, await: 200ms";
  EXPECT_EQ(text_of_unreached(play(deposes, plan).report), "");
}

TEST(Stories, AreRefusedWithTheirMistake) {
  for (const auto& [text, mistake] : std::vector<std::pair<std::string, std::string>>{
           {"situation: split-votes\nsteps: [heal]", "did you mean 'split-vote'?"},
           {"steps: [await: {time: 1s, expect: fail}]", "can expect to fail"},
           {"steps: [hold: {message: vote, answer: yes}]", "'vote' is no reply"},
           {"steps: [allow: {term: newer}]", "may have risen"},
           {"steps: [hold: {term: next}]", "current, older and newer"},
           {"steps: [await: {leader: any, term: 3}]", "only 'message' has the field 'term'"},
           {"steps: [await: {leader: any, since: now}]", "have the field 'since'"}}) {
    const Result<Scenario> read = read_scenario(text);
    ASSERT_FALSE(read) << text;
    EXPECT_THAT(read.error().message, HasSubstr(mistake));
  }
  const std::string text = "situation: [snapshot]\nsteps:\n  - name: {term: any, answer: any}\n";
  EXPECT_EQ(to_yaml(require(read_scenario(text))), text);
}

}  // namespace
}  // namespace faultline::scenario::stories_test
