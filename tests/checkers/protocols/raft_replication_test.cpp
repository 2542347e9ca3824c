// Each rule about entries and commits, next to the legal exchanges that resemble its breach.
#include <gtest/gtest.h>

#include "tests/checkers/protocols/raft_exchange.hpp"

namespace faultline::protocols::raft_replication_test {
namespace {

// n1 leads term 1 of three nodes.
class RaftReplication : public testing::Test {
 protected:
  RaftReplication() { elect(x_, kN1, vote(1), {kN2}); }

  // n2 refuses the request three times, with that pause before each. Returns the last refusal.
  MessagePtr keep_refusing(const ProtocolMessage& request, Duration pause) {
    MessagePtr last;
    for (int i = 0; i < 3; ++i) {
      x_.wait(pause);
      last = x_.refuse(kN1, kN2, request);
    }
    return last;
  }

  Exchange x_{Protocol::raft};
};

ProtocolMessage with_command(ProtocolMessage message, std::uint64_t digest) {
  message.entries.back().digest = digest;
  return message;
}

TEST_F(RaftReplication, AFollowerMustNotKeepDenyingAnEntry) {
  const MessagePtr ack = x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  x_.restart(kN2);
  const MessagePtr last = keep_refusing(append(1, {1, 2}), kSecond);
  ASSERT_EQ(x_.breaches(), only("denied-entry", kN2, {ack, last->request, last}));
  EXPECT_EQ(x_.report().breaches[0].caveat, RuleBreach::Caveat::disk);
}

TEST_F(RaftReplication, AFollowerMayRefuseForAWhile) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  keep_refusing(append(1, {1, 2}), 100 * kMillisecond);
  x_.agree(kN1, kN2, append(1, {1, 2}));
  x_.refuse(kN1, kN2, append(1, {1, 2}));
  x_.wait(5 * kSecond);
  x_.refuse(kN1, kN2, append(1, {1, 2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AFollowerMayRefuseWhatItLacksOrHasCompacted) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  x_.send(kN1, kN2, append(1, {1, 2}, {1}, 2));
  keep_refusing(append(1, {1, 3}), kSecond);
  keep_refusing(append(1, {1, 1}, {1}), kSecond);
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AFollowerMustNotDenyASnapshotThatItKeepsAcknowledging) {
  x_.agree(kN1, kN3, append(1, {}, {1, 1}));
  const MessagePtr ack = x_.agree(kN1, kN2, snapshot(1, {1, 2}));
  MessagePtr last;
  for (int i = 0; i < 3; ++i) {
    last = x_.refuse(kN1, kN2, append(1, {1, 2}));
    x_.wait(kSecond);
    x_.agree(kN1, kN2, snapshot(1, {1, 2}));
  }
  EXPECT_EQ(x_.breaches(), only("denied-entry", kN2, {ack, last->request, last}));
}

TEST_F(RaftReplication, TheRefusalsOfOnePipelineCountOnce) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  std::vector<MessagePtr> pipeline;
  for (int i = 0; i < 4; ++i) pipeline.push_back(x_.send(kN1, kN2, append(1, {1, 1})));
  for (const MessagePtr& request : pipeline) {
    x_.wait(kSecond);
    x_.answer(request, {});
  }
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AFollowerMustNotAcceptEntriesAfterAGap) {
  x_.send(kN1, kN2, append(1, {}, {1}));
  const MessagePtr ack = x_.agree(kN1, kN2, append(1, {1, 1}, {1}));
  EXPECT_EQ(x_.breaches(), only("false-ack", kN2, {ack->request, ack}));
}

TEST_F(RaftReplication, AYesToAnEmptyAppendIsFalseOnlyIfTheLeaderReliesOnIt) {
  x_.send(kN1, kN2, append(1, {}, {1}));
  const MessagePtr ack = x_.agree(kN1, kN2, append(1, {1, 1}));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr commit = x_.send(kN1, kN3, append(1, {1, 1}, {}, 1));
  EXPECT_EQ(x_.breaches(), only("false-ack", kN2, {ack->request, ack, commit}));
}

TEST_F(RaftReplication, AYesToAnEmptyAppendBindsNobody) {
  x_.agree(kN1, kN3, append(1, {}, {1}));
  x_.agree(kN1, kN2, append(1, {1, 1}));
  x_.answer(x_.deliver(kN1, kN2, append(1, {1, 1}, {}, 1)), {.is_ok = true, .index = 1});
  keep_refusing(append(1, {1, 1}, {1}, 1), kSecond);
  x_.send(kN2, kN3, vote(2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AReplyMayNameTheEndOfALogWithStaleEntries) {
  x_.agree(kN1, kN3, append(1, {}, {1}));
  x_.deliver(kN1, kN2, append(1, {}, {1, 1, 1}));
  elect(x_, kN3, vote(2, {1, 1}), {kN1});
  x_.send(kN3, kN2, append(2, {1, 1}, {2, 2}));
  const MessagePtr request = x_.deliver(kN3, kN2, append(2, {}, {1}));
  const MessagePtr ack = x_.answer(request, {.is_ok = true, .index = 3});
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr commit = x_.send(kN3, kN1, append(2, {2, 3}, {}, 3));
  EXPECT_EQ(x_.breaches(), only("false-ack", kN2, {request, ack, commit}));
}

TEST_F(RaftReplication, EachRuleCountsOnlyWhatItHasCompared) {
  const auto compared = [&](const char* rule) { return x_.report().tally.compared.at(rule); };
  x_.agree(kN3, kN2, vote(2));
  EXPECT_EQ(compared("two-votes"), 2);
  EXPECT_EQ(compared("stale-vote"), 0) << "the voter has acknowledged nothing";
  x_.agree(kN3, kN2, append(2, {}, {2}));
  x_.agree(kN1, kN2, {.kind = MessageKind::vote, .term = 3});
  EXPECT_EQ(compared("stale-vote"), 0) << "the request has no position";
  x_.agree(kN3, kN2, vote(4, {2, 1}));
  EXPECT_EQ(compared("stale-vote"), 1);
  EXPECT_EQ(compared("early-commit"), 0);
  EXPECT_FALSE(x_.report().tally.compared.contains("wrong-value"));
}

TEST_F(RaftReplication, AFollowerMustNotNameAnIndexBeyondWhatItWasSent) {
  const MessagePtr request = x_.deliver(kN1, kN2, append(1, {}, {1}));
  const MessagePtr ack = x_.send(kN2, kN1, lone_yes(MessageKind::append, 1, 2));
  EXPECT_EQ(x_.breaches(), only("false-ack", kN2, {request, ack}));
}

TEST_F(RaftReplication, APipelineMayBeAcknowledgedInAnyOrderAndTwice) {
  const MessagePtr first = x_.send(kN1, kN2, append(1, {}, {1}));
  const MessagePtr second = x_.send(kN1, kN2, append(1, {1, 1}, {1}));
  x_.answer(second, {});
  x_.arrive(first);
  x_.answer(x_.arrive(second), {.is_ok = true, .index = 2});
  x_.answer(first, {.is_ok = true, .index = 2});
  x_.arrive(x_.answer(x_.arrive(first), {.is_ok = true, .index = 1}));
  x_.send(kN1, kN3, append(1, {1, 2}, {}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, ASnapshotStandsForItsEntries) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  x_.agree(kN1, kN3, snapshot(1, {1, 2}));
  x_.agree(kN1, kN3, append(1, {1, 2}, {}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AnUnknownMessageMayBringCommittedEntriesOnly) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  x_.deliver(kN1, kN3, {.kind = MessageKind::other});
  x_.agree(kN1, kN3, append(1, {1, 2}, {}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
  x_.send(kN1, kN3, append(1, {1, 2}, {1}, 2));
  const MessagePtr ack = x_.agree(kN1, kN3, append(1, {1, 3}, {1}, 2));
  EXPECT_EQ(x_.breaches(), only("false-ack", kN3, {ack->request, ack}));
}

TEST_F(RaftReplication, AFormerLeaderHasItsOwnEntries) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.agree(kN2, kN1, append(2, {1, 1}, {2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, AThreadOfAFormerLeaderMaySendTheLogOfItsSuccessor) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  x_.agree(kN1, kN3, append(1, {}, {1}));
  elect(x_, kN2, vote(2, {1, 1}), {kN1});
  x_.agree(kN2, kN1, append(2, {1, 1}, {2, 2}));
  x_.agree(kN1, kN3, append(1, {1, 1}, {2}));
  x_.agree(kN1, kN3, append(1, {2, 2}, {2}));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, EntriesBeforeTheFirstLeaderWereThereFromTheStart) {
  Exchange x(Protocol::raft);
  elect(x, kN1, vote(2, {1, 3}), {kN2});
  x.agree(kN1, kN2, append(2, {1, 3}, {2}, 3));
  EXPECT_EQ(x.breaches(), Breaches{});
}

TEST_F(RaftReplication, AnEntryHasOneCommand) {
  const MessagePtr first = x_.send(kN1, kN2, with_command(append(1, {}, {1}), 7));
  x_.send(kN1, kN3, with_command(append(1, {}, {1}), 7));
  x_.send(kN1, kN3, with_command(append(1, {}, {1}), 0));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr second = x_.send(kN1, kN3, with_command(append(1, {}, {1}), 8));
  EXPECT_EQ(x_.breaches(), only("log-matching", kN1, {first, second}));
}

TEST_F(RaftReplication, AnEntryHasOnePredecessor) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  elect(x_, kN3, vote(2, {1, 1}), {kN2});
  elect(x_, kN2, vote(3, {1, 1}), {kN1});
  const MessagePtr first = x_.send(kN2, kN1, append(3, {1, 1}, {3}));
  elect(x_, kN1, vote(4, {3, 2}), {kN2});
  const MessagePtr second = x_.send(kN1, kN2, append(4, {2, 1}, {3}));
  EXPECT_EQ(x_.breaches(), only("log-matching", kN1, {first, second}));
}

TEST_F(RaftReplication, ALeaderMustNotReplaceItsOwnEntries) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  elect(x_, kN2, vote(2, {1, 2}), {kN3});
  const MessagePtr first = x_.send(kN2, kN3, append(2, {1, 2}));
  const MessagePtr second = x_.send(kN2, kN3, append(2, {1, 1}, {2}));
  EXPECT_EQ(x_.breaches(), only("leader-rewrites", kN2, {first, second}));
}

TEST_F(RaftReplication, ALeaderMustNotSendEntriesOfALaterTerm) {
  const MessagePtr first = x_.send(kN1, kN2, append(1, {}, {1}));
  const MessagePtr second = x_.send(kN1, kN2, append(1, {1, 1}, {2}));
  EXPECT_EQ(x_.breaches(), only("leader-rewrites", kN1, {first, second}));
}

TEST_F(RaftReplication, ALeaderMayGoBackInItsLogAndReplaceUncommittedEntriesOfOthers) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  x_.send(kN1, kN2, append(1, {1, 1}, {1, 1}, 1));
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.refuse(kN2, kN3, append(2, {1, 1}, {2}));
  x_.agree(kN2, kN3, append(2, {}, {1}));
  x_.agree(kN2, kN1, append(2, {1, 1}, {2}));
  x_.send(kN2, kN3, append(2, {1, 1}, {2}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, ACommitMustWaitForTheAcknowledgement) {
  const MessagePtr request = x_.deliver(kN1, kN2, append(1, {}, {1}));
  x_.send(kN2, kN1, lone_yes(MessageKind::append, 1), request);
  const MessagePtr commit = x_.send(kN1, kN3, append(1, {1, 1}, {}, 1));
  ASSERT_EQ(x_.breaches(), only("early-commit", kN1, {request, commit}));
  EXPECT_EQ(x_.report().breaches[0].sentence,
            "n1 commits up to entry 1, but it knows of 1 of the 2 copies that it needs");
}

TEST_F(RaftReplication, AReplyToAHeartbeatAcknowledgesNoEntry) {
  const MessagePtr request = x_.deliver(kN1, kN2, append(1, {}, {1}));
  x_.agree(kN1, kN2, {.kind = MessageKind::heartbeat, .term = 1});
  const MessagePtr commit = x_.send(kN1, kN2, append(1, {1, 1}, {}, 1));
  EXPECT_EQ(x_.breaches(), only("early-commit", kN1, {request, commit}));
}

TEST_F(RaftReplication, AReplyWithoutARequestMayBeAboutAllThatHasArrived) {
  x_.deliver(kN1, kN2, append(1, {}, {1}));
  x_.deliver(kN1, kN2, append(1, {1, 1}, {1}));
  x_.deliver(kN2, kN1, lone_yes(MessageKind::append, kUnknown));
  const MessagePtr third = x_.send(kN1, kN2, append(1, {1, 2}, {1}, 2));
  x_.send(kN2, kN3, vote(2, {1, 1}));  // It may also be about the first request alone.
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr commit = x_.send(kN1, kN3, append(1, {1, 3}, {}, 3));
  EXPECT_EQ(x_.breaches(), only("early-commit", kN1, {third, commit}));
}

TEST_F(RaftReplication, ANewLeaderMayRepeatACommitOfItsPredecessor) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  x_.deliver(kN1, kN2, append(1, {1, 1}, {}, 1));
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.send(kN2, kN3, append(2, {1, 1}, {2}, 1));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, ALeaderMustNotReplaceWhatIsCommitted) {
  x_.agree(kN1, kN2, append(1, {}, {1, 1}));
  const MessagePtr commit = x_.send(kN1, kN2, append(1, {1, 2}, {}, 2));
  elect(x_, kN3, vote(2, {1, 1}), {kN2});
  const MessagePtr replaces = x_.send(kN3, kN2, append(2, {1, 1}, {2}));
  EXPECT_EQ(x_.breaches("commit-replaced"), only("commit-replaced", kN3, {commit, replaces}));
}

TEST_F(RaftReplication, ADeposedLeaderMayHaveOtherEntriesThanThoseCommittedSince) {
  x_.agree(kN1, kN2, append(1, {}, {1}));
  elect(x_, kN2, vote(2, {1, 1}), {kN3});
  x_.agree(kN2, kN3, append(2, {}, {1, 2}));
  x_.send(kN2, kN3, append(2, {2, 2}, {}, 2));
  x_.send(kN1, kN3, append(1, {1, 1}, {1}, 1));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftReplication, OnlyANewEntryChangesTheMembers) {
  ProtocolMessage request = append(2, {}, {1, 2});
  request.entries[0].changes_members = true;
  x_.send(kN1, kN2, request);
  EXPECT_EQ(x_.report().tally.members_changed, kNever);
  request.entries[1].changes_members = true;
  const MessagePtr first = x_.send(kN1, kN2, request);
  x_.send(kN1, kN3, request);
  EXPECT_EQ(x_.report().tally.members_changed, first->sent);
}

// This is figure 8 of the paper on Raft. n1 leads term 4, and has copied entry 2 of term 2 to a
// majority. n5 has another entry 2, of term 3.
class RaftFigure8 : public testing::Test {
 protected:
  RaftFigure8() {
    elect(x_, kN1, vote(1), {kN2, kN3}, 5);
    for (const NodeId node : {kN2, kN3, kN4, kN5}) x_.agree(kN1, node, append(1, {}, {1}));
    elect(x_, kN1, vote(2, {1, 1}), {kN2, kN3}, 5);
    x_.agree(kN1, kN2, append(2, {1, 1}, {2}, 1));
    elect(x_, kN5, vote(3, {1, 1}), {kN3, kN4}, 5);
    x_.send(kN5, kN4, append(3, {1, 1}, {3}));
    elect(x_, kN1, vote(4, {2, 2}), {kN2, kN3}, 5);
    x_.agree(kN1, kN2, append(4, {2, 2}));
    ack_ = x_.agree(kN1, kN3, append(4, {1, 1}, {2}));
  }
  MessagePtr let_n5_replace_it() {
    elect(x_, kN5, vote(5, {3, 2}), {kN3, kN4}, 5);
    return x_.send(kN5, kN3, append(5, {1, 1}, {3}));
  }

  Exchange x_{Protocol::raft, 5};
  MessagePtr ack_;
};

TEST_F(RaftFigure8, AnOldEntryIsNotCommittedByCountingItsCopies) {
  const MessagePtr commit = x_.send(kN1, kN3, append(4, {2, 2}, {}, 2));
  ASSERT_EQ(x_.breaches(), only("early-commit", kN1, {ack_, commit}));
  EXPECT_EQ(x_.report().breaches[0].sentence,
            "n1 commits up to entry 2, but that entry is of term 2, and no majority has one of "
            "term 4");
  const MessagePtr replaces = let_n5_replace_it();
  EXPECT_EQ(x_.breaches("commit-replaced"), only("commit-replaced", kN5, {commit, replaces}));
}

TEST_F(RaftFigure8, AnOldEntryOnAMajorityMayBeReplaced) {
  let_n5_replace_it();
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftFigure8, AnOldEntryIsCommittedWithANewOne) {
  for (const NodeId node : {kN2, kN3}) x_.agree(kN1, node, append(4, {2, 2}, {4}));
  x_.send(kN1, kN3, append(4, {4, 3}, {}, 3));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftFigure8, AnOldEntryIsCommittedIfAllNodesHaveIt) {
  for (const NodeId node : {kN4, kN5}) x_.agree(kN1, node, append(4, {1, 1}, {2}));
  x_.send(kN1, kN3, append(4, {2, 2}, {}, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

}  // namespace
}  // namespace faultline::protocols::raft_replication_test
