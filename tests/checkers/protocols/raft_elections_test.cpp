// Each rule about terms, votes and leaders, next to the legal exchanges that resemble its breach.
#include <gtest/gtest.h>

#include "tests/checkers/protocols/raft_exchange.hpp"

namespace faultline::protocols::raft_elections_test {
namespace {

using Caveat = RuleBreach::Caveat;

class RaftElections : public testing::Test {
 protected:
  // n1 leads term 1, and n2 acknowledges two entries. Returns that reply.
  MessagePtr replicate() {
    elect(x_, kN1, vote(1), {kN2});
    return x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  }

  Exchange x_{Protocol::raft};
};

TEST_F(RaftElections, AVoteThatIsForgottenInARestartIsGivenTwice) {
  const MessagePtr first = x_.agree(kN1, kN2, vote(1));
  x_.restart(kN2);
  const MessagePtr second = x_.agree(kN3, kN2, vote(1));
  ASSERT_EQ(x_.breaches(), only("two-votes", kN2, {first, second}));
  const RuleBreach breach = x_.report().breaches[0];
  EXPECT_EQ(breach.sentence, "n2 votes for n1 and for n3 in term 1");
  EXPECT_EQ(breach.messages[0].text, "vote-reply yes, term 1");
  EXPECT_EQ(breach.at, second->sent);
  EXPECT_EQ(breach.caveat, Caveat::none);
}

TEST_F(RaftElections, TwoVotesShowWithoutPairedReplies) {
  x_.deliver(kN1, kN2, vote(1));
  x_.deliver(kN3, kN2, vote(1));
  const MessagePtr first = x_.send(kN2, kN1, lone_yes(MessageKind::vote, 1));
  const MessagePtr second = x_.send(kN2, kN3, lone_yes(MessageKind::vote, 1));
  EXPECT_EQ(x_.breaches(), only("two-votes", kN2, {first, second}));
}

TEST_F(RaftElections, ANodeMayRepeatItsVoteAndVoteInTheNextTerm) {
  const MessagePtr request = x_.agree(kN1, kN2, vote(1))->request;
  x_.answer(x_.arrive(request), {.is_ok = true});
  x_.refuse(kN3, kN2, vote(1));
  x_.agree(kN3, kN2, vote(2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, PreVotesBindNobody) {
  x_.agree(kN1, kN2, pre_vote(5));
  x_.agree(kN3, kN2, pre_vote(5));
  x_.agree(kN1, kN2, vote(1));
  x_.deliver(kN3, kN2, pre_vote(1));
  x_.deliver(kN2, kN3, lone_yes(MessageKind::vote, 1));  // Both kinds of replies look alike.
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, AVoterMustNotStandInTheSameTerm) {
  const MessagePtr given = x_.agree(kN1, kN2, vote(1));
  const MessagePtr own = x_.send(kN2, kN3, vote(1));
  EXPECT_EQ(x_.breaches(), only("two-votes", kN2, {given, own}));
}

TEST_F(RaftElections, ACandidateMustNotVoteForAnotherUnlessItsDiskHasFailed) {
  const MessagePtr own = x_.send(kN2, kN3, vote(1));
  const MessagePtr given = x_.agree(kN1, kN2, vote(1));
  ASSERT_EQ(x_.breaches(), only("two-votes", kN2, {own, given}));
  EXPECT_EQ(x_.report().breaches[0].caveat, Caveat::disk);
}

TEST_F(RaftElections, ACandidateMayAskBeforeItHasStoredItsOwnVote) {
  x_.send(kN2, kN3, vote(4));
  x_.restart(kN2);
  x_.agree(kN1, kN2, vote(3));
  x_.agree(kN1, kN2, vote(4));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, ALeaderHasStoredItsOwnVote) {
  elect(x_, kN1, vote(1), {kN2});
  const MessagePtr leads = x_.send(kN1, kN2, append(1));
  x_.restart(kN1);
  const MessagePtr given = x_.agree(kN3, kN1, vote(1));
  EXPECT_EQ(x_.breaches(), only("two-votes", kN1, {leads, given}));
}

TEST_F(RaftElections, AVoteForAShorterLogIsStale) {
  const MessagePtr ack = replicate();
  const MessagePtr given = x_.agree(kN3, kN2, vote(2, {1, 1}));
  EXPECT_EQ(x_.breaches(), only("stale-vote", kN2, {ack, given->request, given}));
}

TEST_F(RaftElections, AVoteForALongerLogOfAnEarlierTermIsStale) {
  elect(x_, kN3, vote(1), {kN2});
  x_.send(kN3, kN2, append(1, {}, {1, 1, 1}));
  elect(x_, kN1, vote(2), {kN2});
  const MessagePtr ack = x_.agree(kN1, kN2, append(2, {}, {2}));
  const MessagePtr given = x_.agree(kN3, kN2, vote(3, {1, 3}));
  EXPECT_EQ(x_.breaches(), only("stale-vote", kN2, {ack, given->request, given}));
}

TEST_F(RaftElections, AVoterIsBoundOnlyByWhatItHasAcknowledged) {
  replicate();
  x_.deliver(kN1, kN2, append(1, {1, 2}, {1}));
  x_.agree(kN3, kN2, pre_vote(2, {1, 1}));
  x_.refuse(kN3, kN2, vote(2, {1, 1}));
  x_.agree(kN3, kN2, vote(3, {1, 2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, AVoterIsNotBoundByEntriesThatALaterLeaderHasReplaced) {
  Exchange x(Protocol::raft, 5);
  elect(x, kN1, vote(1), {kN2, kN3}, 5);
  x.agree(kN1, kN2, append(1, {}, {1, 1}));
  elect(x, kN3, vote(2), {kN4, kN5}, 5);
  x.deliver(kN3, kN2, append(2, {}, {2}));
  x.restart(kN2);  // It has cut its log, but not yet written the new entry.
  x.agree(kN4, kN2, vote(3));
  EXPECT_EQ(x.breaches(), Breaches{});
}

TEST_F(RaftElections, AVoteMayBeSentAfterTheAcknowledgementsOfItsTerm) {
  elect(x_, kN1, vote(1), {kN3});
  const MessagePtr request = x_.deliver(kN1, kN2, vote(1));
  x_.agree(kN1, kN2, append(1, {}, {1}));
  x_.answer(request, {.is_ok = true});
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, ATermHasOneLeader) {
  elect(x_, kN1, vote(1), {kN2});
  const MessagePtr first = x_.send(kN1, kN2, append(1));
  const MessagePtr second = x_.send(kN3, kN2, {.kind = MessageKind::heartbeat, .term = 1});
  EXPECT_EQ(x_.breaches(), only("two-leaders", kN3, {first, second}));
}

TEST_F(RaftElections, ADeposedLeaderMayGoOnInItsTerm) {
  replicate();
  elect(x_, kN2, vote(2, {1, 2}), {kN3});
  x_.send(kN2, kN3, append(2, {1, 2}, {2}));
  x_.answer(x_.deliver(kN1, kN3, append(1, {1, 2}, {1})), {.term = 2});
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, AFollowerMaySendASnapshot) {
  replicate();
  x_.send(kN1, kN2, append(1, {1, 2}, {}, 2));
  x_.agree(kN2, kN3, snapshot(1, {1, 2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, ALeaderMayHandOver) {
  replicate();
  x_.deliver(kN1, kN2, {.kind = MessageKind::other});
  elect(x_, kN2, vote(2, {1, 2}), {kN1});
  x_.agree(kN2, kN1, append(2, {1, 2}, {2}));
  x_.send(kN2, kN1, append(2, {2, 3}, {}, 3));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, AVoteCountsOnlyOnceItHasArrived) {
  x_.send(kN1, kN3, vote(1));
  const MessagePtr request = x_.deliver(kN1, kN2, vote(1));
  x_.send(kN2, kN1, lone_yes(MessageKind::vote, 1), request);
  const MessagePtr leads = x_.send(kN1, kN2, append(1));
  ASSERT_EQ(x_.breaches(), only("no-majority", kN1, {request, leads}));
  EXPECT_EQ(x_.report().breaches[0].caveat, Caveat::voters);
}

TEST_F(RaftElections, DuplicatesPreVotesAndOldVotesMakeNoMajority) {
  Exchange x(Protocol::raft, 5);
  elect(x, kN1, vote(1), {kN3}, 5);
  x.agree(kN1, kN4, pre_vote(2));
  const MessagePtr request = elect(x, kN1, vote(2), {kN2}, 5);
  x.arrive(x.answer(request, {.is_ok = true}));
  const MessagePtr leads = x.send(kN1, kN2, append(2));
  ASSERT_EQ(x.breaches(), only("no-majority", kN1, {request, leads}));
  EXPECT_EQ(x.report().breaches[0].sentence, "n1 leads term 2 with 2 of the 3 votes that it needs");
}

TEST_F(RaftElections, LearnersDoNotRaiseTheMajority) {
  Exchange x(Protocol::raft, 5);
  elect(x, kN1, vote(1), {kN2}, 3);
  x.send(kN1, kN4, append(1, {}, {1}));
  x.send(kN1, kN5, append(1, {}, {1}));
  x.agree(kN1, kN2, append(1, {}, {1}));
  x.send(kN1, kN4, append(1, {1, 1}, {}, 1));
  EXPECT_EQ(x.breaches(), Breaches{});
}

TEST_F(RaftElections, TheFirstLeaderMayBeAppointed) {
  x_.send(kN2, kN3, pre_vote(1));
  x_.agree(kN1, kN2, append(1, {}, {1}));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr leads = x_.send(kN2, kN3, append(2, {1, 1}));
  EXPECT_EQ(x_.breaches(), only("no-majority", kN2, {leads}));
}

TEST_F(RaftElections, AFollowerMustNotReturnToAnEarlierTerm) {
  elect(x_, kN1, vote(1), {kN2});
  const MessagePtr later = x_.agree(kN3, kN2, vote(2));
  x_.restart(kN2);
  const MessagePtr ack = x_.agree(kN1, kN2, append(1, {}, {1}));
  EXPECT_EQ(x_.breaches(), only("old-term", kN2, {later, ack->request, ack}));
}

TEST_F(RaftElections, AThreadMaySendAMessageOfAnEarlierTermLate) {
  elect(x_, kN1, vote(1), {kN2});
  const MessagePtr request = x_.deliver(kN1, kN2, append(1, {}, {1}));
  elect(x_, kN3, vote(2, {1, 1}), {kN1, kN2});
  x_.answer(request, {.is_ok = true});
  x_.send(kN1, kN3, vote(1));
  x_.send(kN1, kN3, append(1, {}, {1}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, NoThreadOutlivesARestart) {
  const MessagePtr later = x_.agree(kN3, kN1, vote(2));
  x_.restart(kN1);
  const MessagePtr request = x_.send(kN1, kN2, vote(1));
  EXPECT_EQ(x_.breaches(), only("old-term", kN1, {later, request}));
}

TEST_F(RaftElections, ACandidateMustHaveWhatItHasAcknowledged) {
  const MessagePtr ack = replicate();
  x_.restart(kN2);
  const MessagePtr request = x_.send(kN2, kN3, pre_vote(2, {1, 1}));
  EXPECT_EQ(x_.breaches(), only("forgotten-entry", kN2, {ack->request, ack, request}));
}

TEST_F(RaftElections, ARequestForVotesMayBeOlderThanTheAcknowledgementsBeforeIt) {
  replicate();
  x_.send(kN2, kN3, pre_vote(2, {1, 1}));
  elect(x_, kN1, vote(3, {1, 2}), {kN3});
  x_.agree(kN1, kN2, append(3, {1, 2}, {3}));
  x_.send(kN2, kN3, vote(2, {1, 2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, APreVoteMayBeOlderThanTheAcknowledgementsOfAFarEarlierTerm) {
  const std::int64_t first = ballot_of(1, 1);
  elect(x_, kN1, vote(first), {kN2});
  x_.agree(kN1, kN2, append(first, {}, {first, first}));
  x_.send(kN2, kN3, pre_vote(ballot_of(2, 2), {first, 1}));
  EXPECT_EQ(x_.breaches(), Breaches{});
  x_.send(kN2, kN3, vote(ballot_of(2, 2), {first, 1}));
  EXPECT_EQ(x_.report().breaches.at(0).sentence,
            "n2 stands with a log that ends at entry 1 of term 1.1, but it has acknowledged entry "
            "2 of term 1.1");
}

TEST_F(RaftElections, TermsMayBeginAt0) {
  elect(x_, kN1, vote(0, {-1, -1}), {kN2});
  x_.agree(kN1, kN2, append(0, {-1, -1}, {0, 0}, -1));
  x_.agree(kN1, kN2, append(0, {0, 1}, {}, 1));
  elect(x_, kN2, vote(1, {0, 1}), {kN3});
  x_.agree(kN2, kN1, append(1, {0, 1}, {1}, 1));
  x_.agree(kN2, kN1, append(1, {1, 2}, {}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, ALeaderMaySendEntriesBeforeItWritesThem) {
  replicate();
  x_.agree(kN1, kN3, append(1, {}, {1, 1}));
  x_.send(kN1, kN2, append(1, {1, 2}, {}, 2));  // The two followers are a majority.
  x_.restart(kN1);
  x_.send(kN1, kN2, vote(2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftElections, ALeaderThatCountsItsOwnCopyMustKeepIt) {
  replicate();
  const MessagePtr commit = x_.send(kN1, kN2, append(1, {1, 2}, {}, 2));
  x_.restart(kN1);
  const MessagePtr request = x_.send(kN1, kN2, vote(2));
  ASSERT_EQ(x_.breaches(), only("forgotten-entry", kN1, {commit, request}));
  EXPECT_EQ(x_.report().breaches[0].caveat, Caveat::voters);
}

TEST_F(RaftElections, OnlyTheFirstBreachOfARuleByANodeIsKept) {
  for (const std::int64_t term : {1, 2}) {
    x_.agree(kN1, kN2, vote(term));
    x_.agree(kN3, kN2, vote(term));
  }
  ASSERT_EQ(x_.report().breaches.size(), 1U);
  EXPECT_EQ(x_.report().breaches[0].at, 4 * kMillisecond);
}

TEST_F(RaftElections, TheTallySaysWhichKindOfMessageIsMissing) {
  EXPECT_EQ(x_.report().tally.problem, "no message is an append");
  x_.refuse(kN1, kN2, append(1));
  EXPECT_EQ(x_.report().tally.problem, "no append-reply says yes");
  x_.agree(kN1, kN2, append(1));
  EXPECT_EQ(x_.report().tally.problem, "") << "an appointed leader needs no votes";
  x_.send(kN2, kN3, append(2));
  EXPECT_EQ(x_.report().tally.problem, "no message is a vote");
  EXPECT_EQ(x_.report().tally.problem_since, 0);
  x_.refuse(kN3, kN1, vote(3));
  x_.send(kN3, kN1, append(3));
  EXPECT_EQ(x_.report().tally.problem, "no vote-reply says yes");
  x_.agree(kN3, kN2, vote(3));
  x_.send(kN3, kN2, {.kind = MessageKind::other});
  const MessageTally tally = x_.report().tally;
  EXPECT_EQ(tally.problem_since, kNever);
  EXPECT_EQ(tally.of_protocol, 10);
  EXPECT_EQ(tally.others, 1);
}

TEST_F(RaftElections, TheOnlyCandidateMayBeRefused) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  x_.refuse(kN3, kN2, vote(2));
  EXPECT_EQ(x_.report().tally.problem, "");
}

TEST_F(RaftElections, MoreThan64NodesAreNotJudged) {
  Exchange x(Protocol::raft, 65);
  x.restart(64);
  x.agree(kN1, 64, vote(1));
  x.agree(kN2, 64, vote(1));
  EXPECT_EQ(x.breaches(), Breaches{});
  EXPECT_EQ(x.report().tally.problem, "there are more than 64 nodes");
}

}  // namespace
}  // namespace faultline::protocols::raft_elections_test
