// Tests which situations the check of a protocol reports as reached.
#include <gmock/gmock.h>

#include "tests/checkers/protocols/raft_exchange.hpp"

namespace faultline::protocols::situations_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class RaftSituations : public testing::Test {
 protected:
  // n1 leads term 1, and all nodes have its first entry.
  RaftSituations() {
    elect(x_, kN1, vote(1), {kN2, kN3});
    for (const NodeId node : {kN2, kN3}) x_.agree(kN1, node, append(1, {}, {1}));
  }

  std::vector<std::string> reached() const {
    std::vector<std::string> names;
    for (const auto& [name, is_reached] : x_.report().tally.situations) {
      if (is_reached) names.push_back(name);
    }
    return names;
  }

  Exchange x_{Protocol::raft};
};

TEST_F(RaftSituations, ACalmClusterReachesNone) {
  x_.agree(kN1, kN2, append(1, {1, 1}, {1}));
  x_.restart(kN2);
  x_.agree(kN1, kN2, append(1, {1, 2}));
  EXPECT_THAT(reached(), IsEmpty());
  EXPECT_EQ(x_.report().tally.situations.size(), 17U);
}

TEST_F(RaftSituations, TwoCandidatesOfATermAskAVoterThatHasRestarted) {
  x_.agree(kN2, kN1, vote(2, {1, 1}));
  const MessagePtr rival = x_.send(kN3, kN1, vote(2, {1, 1}));
  EXPECT_THAT(reached(), ElementsAre("split-vote"));
  x_.restart(kN1);
  x_.answer(x_.arrive(rival), {});
  EXPECT_THAT(reached(),
              ElementsAre("refused-vote", "second-vote", "split-vote", "vote-after-restart"));
}

TEST_F(RaftSituations, TheSameCandidateTestsNothingByAskingAgain) {
  x_.agree(kN2, kN1, vote(2, {1, 1}));
  x_.restart(kN1);
  x_.deliver(kN2, kN1, vote(2, {1, 1}));
  EXPECT_THAT(reached(), IsEmpty());
}

TEST_F(RaftSituations, ARequestTestsAReasonForARefusalOnlyIfNoOtherOneApplies) {
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.agree(kN2, kN3, append(2, {1, 1}, {2, 2}));
  x_.deliver(kN1, kN3, pre_vote(3, {1, 2}));
  EXPECT_THAT(reached(), IsEmpty()) << "the log is both older and shorter";
  x_.deliver(kN1, kN3, pre_vote(3, {1, 3}));
  EXPECT_THAT(reached(), ElementsAre("vote-for-older-log"));
  x_.deliver(kN1, kN3, vote(3, {2, 2}));
  EXPECT_THAT(reached(), ElementsAre("vote-for-older-log", "vote-for-shorter-log"));
  x_.send(kN3, kN2, vote(5, {2, 3}));
  x_.deliver(kN1, kN3, vote(4, {2, 2}));
  EXPECT_THAT(reached(), testing::Not(testing::Contains("vote-for-old-term")));
  x_.deliver(kN2, kN3, vote(4, {2, 3}));
  EXPECT_THAT(reached(), testing::Contains("vote-for-old-term"));
}

TEST_F(RaftSituations, AVoteArrivesInTheCandidatesNextTerm) {
  const MessagePtr request = x_.deliver(kN2, kN3, vote(2, {1, 1}));
  const MessagePtr reply = x_.send(kN3, kN2, lone_yes(MessageKind::vote, 2), request);
  x_.send(kN2, kN3, vote(3, {1, 1}));
  EXPECT_THAT(reached(), IsEmpty());
  x_.arrive(reply);
  EXPECT_THAT(reached(), ElementsAre("late-reply"));
}

TEST_F(RaftSituations, AnAppendOvertakesAnEarlierOne) {
  const MessagePtr slow = x_.send(kN1, kN2, append(1, {1, 1}));
  x_.deliver(kN1, kN2, append(1, {1, 1}, {1}));
  x_.arrive(slow);
  EXPECT_THAT(reached(), ElementsAre("overtaken-request"));
}

TEST_F(RaftSituations, ADeposedLeaderLosesItsEntries) {
  x_.send(kN1, kN2, append(1, {1, 1}, {1, 1}));
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.agree(kN2, kN3, append(2, {1, 1}, {2}));
  EXPECT_THAT(reached(), IsEmpty());
  x_.answer(x_.deliver(kN1, kN3, append(1, {1, 3})), {.term = 2});
  EXPECT_THAT(reached(), ElementsAre("deposed-leader", "late-request", "refused-append"));
  x_.deliver(kN2, kN1, append(2, {1, 1}, {2}));
  EXPECT_THAT(reached(), testing::Contains("truncated-log"));
}

TEST_F(RaftSituations, ANewLeaderSendsTheEntriesOfTheOldOne) {
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.deliver(kN2, kN3, append(2, {}, {1, 2}));
  EXPECT_THAT(reached(), ElementsAre("inherited-entries"));
}

TEST_F(RaftSituations, SnapshotsMeetShorterLongerAndConflictingLogs) {
  x_.send(kN1, kN2, append(1, {1, 1}, {1, 1}));
  x_.deliver(kN1, kN3, snapshot(1, {1, 2}));
  EXPECT_THAT(reached(), ElementsAre("snapshot"));
  x_.deliver(kN1, kN2, snapshot(1, {1, 1}));
  EXPECT_THAT(reached(), ElementsAre("outdated-snapshot", "snapshot"));
  x_.deliver(kN2, kN1, snapshot(2, {2, 2}));
  EXPECT_THAT(reached(), ElementsAre("outdated-snapshot", "snapshot", "snapshot-over-conflict"));
}

TEST_F(RaftSituations, ASnapshotIsOutdatedByALaterOneThatGotNoReply) {
  x_.deliver(kN1, kN3, snapshot(1, {1, 5}));
  EXPECT_THAT(reached(), ElementsAre("snapshot"));
  x_.deliver(kN1, kN3, snapshot(1, {1, 3}));
  EXPECT_THAT(reached(), ElementsAre("outdated-snapshot", "snapshot"));
}

TEST_F(RaftSituations, SurviveTheirMarkAndMayBeMissingFromIt) {
  x_.deliver(kN1, kN3, snapshot(1, {1, 2}));
  const MessageTally tally = x_.report().tally;
  EXPECT_EQ(MessageTally::parse(tally.value())->situations, tally.situations);
  Value::List older = tally.value().items();
  older.resize(9);
  EXPECT_THAT(MessageTally::parse(older)->situations, IsEmpty());
}

TEST(PaxosSituations, HaveTheirOwnNames) {
  Exchange x(Protocol::paxos);
  x.agree(kN2, kN3, {.kind = MessageKind::prepare, .term = 2, .index = 1});
  x.restart(kN3);
  x.refuse(kN1, kN3, {.kind = MessageKind::prepare, .term = 1, .index = 1});
  const auto all = x.report().tally.situations;
  EXPECT_TRUE(all.at("prepare-after-restart") && all.at("refused-prepare"));
  EXPECT_FALSE(all.at("refused-accept") || all.contains("split-vote"));
}

// These two limits keep a check from using much time or memory. They can only hide a breach.
TEST(Limits, ACommandFarBeyondAllOthersIsNotRemembered) {
  for (const std::int64_t gap : {std::int64_t{5'000}, std::int64_t{1} << 40}) {
    Exchange x(Protocol::raft);
    elect(x, kN1, vote(1), {kN2, kN3});
    ProtocolMessage first = append(1, {}, {1});
    first.entries.front().digest = 1;
    x.agree(kN1, kN2, first);
    for (const std::uint64_t digest : {2U, 3U}) {
      ProtocolMessage far = append(1, {1, gap}, {1});
      far.entries.front().digest = digest;
      x.send(kN1, kN2, far);
    }
    EXPECT_EQ(x.breaches("log-matching").size(), gap == 5'000 ? 1U : 0U);
  }
}

TEST(Limits, ANodeIsBoundByItsLatestAcknowledgementAfterManyTerms) {
  Exchange x(Protocol::raft);
  LogPosition last;
  for (std::int64_t term = 1; term <= 10; ++term) {
    elect(x, kN1, vote(term, last), {kN2});
    x.agree(kN1, kN2, append(term, last, {term}));
    last = {term, term};
  }
  EXPECT_THAT(x.breaches(), IsEmpty());
  x.agree(kN3, kN2, vote(11, {9, 9}));
  EXPECT_EQ(x.breaches("stale-vote").size(), 1U);
}

}  // namespace
}  // namespace faultline::protocols::situations_test
