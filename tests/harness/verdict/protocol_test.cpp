#include "harness/verdict/protocol.hpp"
#include "harness/core/faults/fault_kinds.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/verdict/run_verdict.hpp"
#include "tests/harness/verdict/story.hpp"

namespace faultline::protocol_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Caveat = RuleBreach::Caveat;

// Its witnesses are sent at that time and a second before.
RuleBreach breach(int second, const char* rule, const char* node, Caveat caveat = Caveat::none) {
  const Time at = second * kSecond;
  return {rule, node,   "so it is",
          at,   caveat, {{at - kSecond, node, "n1", "first"}, {at, node, "n3", "second"}}};
}

class ProtocolVerdict : public testing::Test {
 protected:
  ProtocolVerdict() {
    plan_.nodes = 3;
    plan_.environment = "virtual";
  }

  // The controller writes these marks at the end of a run.
  History with_marks(const std::vector<RuleBreach>& breaches) const {
    Story story = story_;
    for (const RuleBreach& one : breaches) story.does(60 * kSecond, "broken-rule", one.value());
    return story.does(61 * kSecond, "messages-read", tally_.value()).history();
  }
  std::optional<Report> check_history(const History& history) const {
    const CheckedRun run{plan_, history};
    return check_protocol(run, Excuses(run));
  }
  Report check(const std::vector<RuleBreach>& breaches = {}) const {
    return check_history(with_marks(breaches)).value();
  }
  bool counts(const RuleBreach& one) const { return check({one}).verdict == Verdict::invalid; }

  TestPlan plan_;
  Story story_;
  MessageTally tally_{"raft", 120};
};

TEST_F(ProtocolVerdict, IsNoPartOfARunWhoseMessagesWereNotRead) {
  EXPECT_FALSE(check_history(story_.writes(0, kSecond).history()).has_value());
}

TEST_F(ProtocolVerdict, IsValidWithoutABreach) {
  EXPECT_EQ(check().verdict, Verdict::valid);
  EXPECT_EQ(check().reason, "120 messages");
}

TEST_F(ProtocolVerdict, AnOwnFaultExcusesOnlyIfItLosesData) {
  story_.does(3 * kSecond, own_fault_kind("rebuild").strike.f.name().c_str(), "n2");
  EXPECT_TRUE(counts(breach(5, "forgotten-entry", "n2")));
  tally_.wiping_faults = {"rebuild"};
  EXPECT_FALSE(counts(breach(5, "forgotten-entry", "n2")));
  EXPECT_TRUE(counts(breach(2, "forgotten-entry", "n2")));
}

TEST_F(ProtocolVerdict, TheFirstBreachIsTheFinding) {
  const std::vector breaches{breach(5, "two-votes", "n2"), breach(6, "two-leaders", "n3"),
                             breach(7, "two-votes", "n1")};
  const Report report = check(breaches);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.findings,
              ElementsAre(Finding{"broken-rule",
                                  "the rule two-votes is broken at 5.000 s: so it is",
                                  "two-votes",
                                  {1},
                                  {"n2"},
                                  5 * kSecond}));
  EXPECT_EQ(report.text,
            "The rule two-votes says that a node votes once in a term.\n"
            "These messages break it:\n"
            "    4.000000 s  n2 -> n1  first\n"
            "    5.000000 s  n2 -> n3  second\n");
  const Value broken = Value::List{"two-votes", "two-leaders"};
  EXPECT_THAT(report.facts, testing::Contains(testing::Pair("broken_rules", broken)));
}

TEST_F(ProtocolVerdict, ABreachFailsTheWholeRun) {
  plan_.environment = "sim";
  story_.writes(0, kSecond);
  const History history = with_marks({breach(5, "two-votes", "n2")});
  const Report report = decide({plan_, history}).report;
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.findings, testing::Contains(testing::Field(&Finding::kind, "broken-rule")));
}

TEST_F(ProtocolVerdict, IsUnknownFromWhenTheMessagesAreNotUnderstood) {
  tally_.problem = "it is TLS";
  tally_.problem_since = 5 * kSecond;
  const Report report = check({breach(5, "no-majority", "n2")});
  EXPECT_EQ(report.verdict, Verdict::unknown);
  ASSERT_EQ(report.doubts.size(), 1U);
  EXPECT_EQ(report.doubts[0].kind, DoubtKind::not_understood);
  EXPECT_THAT(report.reason, HasSubstr("the rules of raft cannot be judged, since it is TLS"));
  EXPECT_TRUE(counts(breach(4, "no-majority", "n2")));
}

TEST_F(ProtocolVerdict, IsUnknownIfTheTallyCannotBeRead) {
  story_.does(kSecond, "messages-read", "raft");
  EXPECT_EQ(check_history(story_.history()).value().verdict, Verdict::unknown);
}

TEST_F(ProtocolVerdict, ATargetMaySkipRules) {
  tally_.skipped = {"old-term"};
  EXPECT_EQ(check({breach(5, "old-term", "n2")}).reason,
            "120 messages; not judged: old-term, for this target");
  const Report report = check({breach(5, "old-term", "n2"), breach(6, "two-votes", "n2")});
  EXPECT_EQ(report.findings.at(0).identity, "two-votes");
}

TEST_F(ProtocolVerdict, NoRuleIsJudgedAfterALostDisk) {
  story_.does(10 * kSecond, "wipe", "n2");
  EXPECT_TRUE(counts(breach(9, "two-votes", "n2")));
  const Report report = check({breach(11, "two-votes", "n2"), breach(12, "two-leaders", "n3")});
  EXPECT_EQ(report.verdict, Verdict::valid);
  EXPECT_EQ(report.reason,
            "120 messages; not judged: all rules from 10.0 s on, when a disk lost data");
}

TEST_F(ProtocolVerdict, AKillExcusesNothing) {
  story_.does(10 * kSecond, "kill", "n2");
  EXPECT_TRUE(counts(breach(11, "two-votes", "n2", Caveat::disk)));
}

TEST_F(ProtocolVerdict, AFailingDiskExcusesOnlyItsOwnNodeAndSomeBreaches) {
  story_.does(10 * kSecond, "fail-disk", "n2=full");
  EXPECT_FALSE(counts(breach(11, "denied-entry", "n2", Caveat::disk)));
  EXPECT_TRUE(counts(breach(9, "denied-entry", "n2", Caveat::disk)));
  EXPECT_TRUE(counts(breach(11, "denied-entry", "n3", Caveat::disk)));
  EXPECT_TRUE(counts(breach(11, "two-votes", "n2")));
}

TEST_F(ProtocolVerdict, MajoritiesAreNotJudgedOnceAnEntryHasChangedTheMembers) {
  tally_.members_changed = 10 * kSecond;
  EXPECT_TRUE(counts(breach(9, "no-majority", "n2", Caveat::voters)));
  EXPECT_TRUE(counts(breach(11, "two-leaders", "n2")));
  EXPECT_EQ(check({breach(11, "no-majority", "n2", Caveat::voters)}).reason,
            "120 messages; not judged: no-majority, early-commit from 10.0 s on, when the voters "
            "were not known");
  tally_.protocol = "paxos";
  EXPECT_THAT(check().reason, HasSubstr("no-majority, wrong-value, early-commit from"));
}

TEST_F(ProtocolVerdict, AHandoverIsNoChangeOfTheVoters) {
  story_.does(10 * kSecond, "change-members", Value::List{"lead", "n2"});
  story_.does(20 * kSecond, "change-members", Value::List{"add-voter", "n3"});
  EXPECT_TRUE(counts(breach(11, "no-majority", "n2", Caveat::voters)));
  EXPECT_FALSE(counts(breach(21, "no-majority", "n2", Caveat::voters)));
}

TEST_F(ProtocolVerdict, MajoritiesAreJudgedAgainOnceALaterLeaderHasCountedTheVoters) {
  story_.does(10 * kSecond, "change-members", Value::List{"add-voter", "n3"});
  tally_.members_changed = 11 * kSecond;
  tally_.voters = {{11 * kSecond}, {15 * kSecond}};
  RuleBreach early = breach(30, "early-commit", "n2", Caveat::voters);
  early.voters_since = 2 * kSecond;
  EXPECT_EQ(check({early}).reason,
            "120 messages; not judged: no-majority, early-commit from 10.0 to 15.0 s, when the "
            "voters were not known; early-commit for inherited entries from 11.0 s on");
  early.voters_since = 15 * kSecond;
  EXPECT_TRUE(counts(early));
  story_.does(20 * kSecond, "change-members", Value::List{"add-voter", "n1", "add-voter", "n2"});
  tally_.voters.changes.push_back(21 * kSecond);
  EXPECT_FALSE(counts(early)) << "one entry may have made both changes";
}

TEST_F(ProtocolVerdict, TheVotersStayUnknownIfNoEntryShowsARemoval) {
  story_.does(10 * kSecond, "change-members", Value::List{"remove", "n3"});
  tally_.members_changed = 13 * kSecond;
  tally_.voters = {{13 * kSecond}, {15 * kSecond}};
  RuleBreach early = breach(30, "early-commit", "n2", Caveat::voters);
  early.voters_since = 15 * kSecond;
  EXPECT_FALSE(counts(early));
  EXPECT_THAT(check().reason, HasSubstr("early-commit from 10.0 s on"));
}

TEST_F(ProtocolVerdict, ALearnersCopyDoesNotCount) {
  tally_.members_changed = 10 * kSecond;
  tally_.voters = {
      {10 * kSecond}, {}, {}, {{0, true, 20 * kSecond, 10 * kSecond, 2, 0b111, 0b101}}};
  EXPECT_EQ(check().verdict, Verdict::valid) << "nothing says that n3 is a learner";
  story_.does(10 * kSecond, "change-members", Value::List{"add-learner", "n3"});
  EXPECT_EQ(check().reason,
            "the rule early-commit is broken at 20.000 s: n1 commits with 1 of the 2 copies that "
            "it needs, besides that of the learner n3");
  tally_.voters.changes.push_back(25 * kSecond);
  EXPECT_EQ(check().verdict, Verdict::valid) << "the cluster may have promoted it";
  tally_.voters.changes.pop_back();
  story_.does(19 * kSecond, "change-members", Value::List{"add-voter", "n3"});
  EXPECT_EQ(check().verdict, Verdict::valid);
}

TEST_F(ProtocolVerdict, ABreachWithADoubtIsNoFinding) {
  RuleBreach doubted = breach(5, "old-term", "n2");
  doubted.doubt = "it may be otherwise";
  const Report report = check({doubted});
  EXPECT_EQ(report.reason,
            "the rule old-term seems broken at 5.000 s: so it is; but it may be otherwise");
  EXPECT_EQ(report.doubts.at(0).kind, DoubtKind::not_understood);
  EXPECT_EQ(check({doubted, breach(6, "two-votes", "n2")}).findings.at(0).identity, "two-votes");
  tally_.skipped = {"old-term"};
  EXPECT_EQ(check({doubted}).verdict, Verdict::valid);
}

TEST_F(ProtocolVerdict, AGapIsNamedWhetherTheRunIsValidOrUnknown) {
  tally_.gaps = {{{"stale-vote", "forgotten-entry"}, "votes lack an index", "term=2"}};
  const std::string clause =
      "; not judged: stale-vote, forgotten-entry, since votes lack an index, such as term=2";
  EXPECT_EQ(check().reason, "120 messages" + clause);
  tally_.problem = "it is TLS";
  EXPECT_THAT(check().reason, testing::EndsWith(clause));
}

TEST_F(ProtocolVerdict, WhatWasNotJudgedAddsUpOverRuns) {
  tally_.compared = {{"two-votes", 0}, {"stale-vote", 0}};
  RuleCoverage all = rule_coverage_of({.parts = {check()}});
  tally_.compared["two-votes"] = 3;
  tally_.gaps = {{{"stale-vote"}, "votes lack an index", "term=2"}};
  all.add(rule_coverage_of({.parts = {check()}}));
  all.add(rule_coverage_of({}));
  EXPECT_THAT(all.lines(),
              ElementsAre("not judged in 1 of 2 runs: stale-vote, since votes lack an index, such "
                          "as term=2",
                          "nothing to compare in any run: stale-vote"));
  EXPECT_EQ(RuleCoverage::parse(all.json()), all);
  EXPECT_EQ(RuleCoverage::parse("rules"), std::nullopt);
}

TEST_F(ProtocolVerdict, ARealProgramMayForgetAllOnceItWasRemoved) {
  story_.does(10 * kSecond, "change-members", Value::List{"remove", "n2"});
  EXPECT_FALSE(counts(breach(11, "two-votes", "n2")));
  EXPECT_THAT(check().reason, HasSubstr("denied-entry for n2 after a removal"));
  EXPECT_TRUE(counts(breach(9, "two-votes", "n2")));
  EXPECT_TRUE(counts(breach(11, "two-votes", "n3")));
  EXPECT_TRUE(counts(breach(11, "two-leaders", "n2")));
  plan_.environment = "sim";
  EXPECT_TRUE(counts(breach(11, "two-votes", "n2")));
}

TEST_F(ProtocolVerdict, TextsFromAHistoryArePrintable) {
  RuleBreach odd = breach(5, "new\x1b", "n2");
  odd.sentence = odd.messages[0].text = "\x1b[2J";
  const Report report = check({odd});
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason + report.text, testing::Not(HasSubstr("\x1b")));
}

}  // namespace
}  // namespace faultline::protocol_test
