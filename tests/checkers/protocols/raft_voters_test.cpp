// How many voters the check assumes after a change of the members, and in a group of some nodes.
#include <gtest/gtest.h>

#include "tests/checkers/protocols/raft_exchange.hpp"

namespace faultline::protocols::raft_voters_test {
namespace {

ProtocolMessage changing(ProtocolMessage message) {
  message.entries.back().changes_members = true;
  return message;
}

TEST(RaftVoters, TheFirstEntryOfALeaderOnlyRestatesTheMembers) {
  Exchange x(Protocol::raft);
  elect(x, kN1, vote(1), {kN2});
  x.agree(kN1, kN2, changing(append(1, {}, {1})));
  x.send(kN1, kN2, append(1, {1, 1}, {1}, 2));
  EXPECT_EQ(x.breaches("early-commit").size(), 1U);
  EXPECT_EQ(x.report().tally.members_changed, kNever);
}

TEST(RaftVoters, TheFirstEntryOfALogMayHaveTheIndexZero) {
  Exchange x(Protocol::raft);
  elect(x, kN1, vote(1, {0, 0}), {kN2});
  x.agree(kN1, kN2, changing(append(1, {0, -1}, {1})));
  EXPECT_EQ(x.report().tally.members_changed, kNever);
}

TEST(RaftVoters, EachEntryAboutMembersMayRemoveOneVoter) {
  Exchange x(Protocol::raft, 5);
  const Time stood = x.send(kN1, kN2, vote(1))->sent;
  elect(x, kN1, vote(1), {kN2, kN3}, 5);
  x.agree(kN1, kN2, changing(append(1, {}, {1, 1})));
  x.agree(kN1, kN2, changing(append(1, {1, 2}, {1})));
  x.agree(kN1, kN2, append(1, {1, 3}, {1}, 3));
  EXPECT_EQ(x.breaches(), Breaches{});
  x.send(kN1, kN2, append(1, {1, 4}, {1}, 5));
  EXPECT_EQ(x.report().breaches.at(0).voters_since, stood);
  EXPECT_EQ(x.report().tally.voters.changes.size(), 2U);
  EXPECT_TRUE(x.report().tally.voters.unknown.empty());
}

TEST(RaftVoters, TheVotersOfAnAppointedLeaderAreNotKnownUnlessAllNodesVote) {
  const auto report_of = [](const std::unique_ptr<ProtocolCheck>& check) {
    check->see_sent(std::make_shared<SentMessage>(SentMessage{append(1, {}, {1}, 1), kN1, kN2, 7}));
    return check->report();
  };
  const ProtocolReport unknown = report_of(make_protocol_check(Protocol::raft, 3));
  EXPECT_TRUE(unknown.breaches.empty());
  EXPECT_EQ(unknown.tally.voters.unknown.at(0).from, 7);
  const ProtocolReport known = report_of(make_check_of_voters(Protocol::raft, 3));
  EXPECT_EQ(known.breaches.at(0).rule, "early-commit");
  EXPECT_TRUE(known.tally.voters.unknown.empty());
}

// n1 begins alone, and adds the others.
class RaftJoining : public testing::Test {
 protected:
  RaftJoining() {
    joined_ = x_.agree(kN1, kN2, changing(append(1, {}, {1, 1}, 1)))->request->sent;
    x_.agree(kN1, kN2, changing(append(1, {1, 2}, {1}, 2)));
    x_.agree(kN1, kN2, append(1, {1, 3}, {1}, 3));
    x_.agree(kN1, kN2, append(1, {1, 4}, {1}, 4));
  }

  Exchange x_{Protocol::raft};
  Time joined_ = 0;
};

TEST_F(RaftJoining, TheNextElectionShowsTheVoters) {
  elect(x_, kN2, vote(2, {1, 5}), {kN1});
  const MessagePtr leads = x_.send(kN2, kN3, append(2, {1, 5}, {2}, 5));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const VoterRecord record = x_.report().tally.voters;
  ASSERT_EQ(record.unknown.size(), 1U);
  EXPECT_EQ(record.unknown[0].from, joined_);
  EXPECT_EQ(record.unknown[0].to, leads->sent);
  const MessagePtr commit = x_.send(kN2, kN3, append(2, {2, 6}, {}, 6));
  EXPECT_EQ(x_.breaches(), only("early-commit", kN2, {leads, commit}));
}

TEST_F(RaftJoining, ALaterLeaderNeedsVotes) {
  elect(x_, kN2, vote(2, {1, 5}), {});
  x_.send(kN2, kN3, append(2, {1, 5}));
  EXPECT_EQ(x_.breaches("no-majority").size(), 1U);
}

TEST_F(RaftJoining, AnInheritedEntryMayStillRemoveAVoter) {
  x_.agree(kN2, kN1, vote(2, {1, 5}));
  x_.send(kN2, kN1, append(2, {1, 5}, {2}, 6));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(RaftJoining, QuorumsThatALearnerMayHaveCompletedAreNoted) {
  x_.agree(kN2, kN1, vote(2, {1, 5}));
  x_.wait(kSecond);
  for (const std::int64_t index : {6, 7}) {
    x_.agree(kN2, kN3, index == 6 ? append(2, {}, {1, 1, 1, 1, 1, 2}) : append(2, {2, 6}, {2}));
    x_.send(kN2, kN3, append(2, {2, index}, {}, index));
  }
  const std::vector<VoterRecord::Quorum> quorums = x_.report().tally.voters.quorums;
  ASSERT_EQ(quorums.size(), 2U);
  EXPECT_FALSE(quorums[0].is_commit);
  EXPECT_EQ(quorums[1].voters, 2);
  EXPECT_EQ(quorums[1].asked, mask_of(kN1) | mask_of(kN2));
  EXPECT_EQ(quorums[1].counted, mask_of(kN2) | mask_of(kN3));
}

TEST(RaftVoters, AnOldEntryIsCommittedIfAllNodesOfItsGroupHaveIt) {
  Exchange x(Protocol::raft, 5);
  elect(x, kN1, vote(1), {kN2});
  x.deliver(kN1, kN2, append(1, {}, {1}));
  elect(x, kN2, vote(2, {1, 1}), {kN3});
  for (const NodeId node : {kN1, kN3}) x.agree(kN2, node, append(2, {}, {1}));
  x.send(kN2, kN3, append(2, {1, 1}, {}, 1));
  EXPECT_EQ(x.breaches(), Breaches{});
}

TEST(RaftVoters, AGroupMayLackKindsOfMessagesThatAnotherOneHas) {
  Exchange busy(Protocol::raft);
  Exchange quiet(Protocol::raft);
  quiet.send(kN1, kN2, vote(1));
  EXPECT_NE(merge_reports({busy.report(), quiet.report()}).tally.problem, "");
  elect(busy, kN1, vote(1), {kN2});
  busy.agree(kN1, kN2, append(1));
  const MessageTally tally = merge_reports({busy.report(), quiet.report()}).tally;
  EXPECT_EQ(tally.problem, "");
  EXPECT_EQ(tally.problem_since, kNever);
  EXPECT_EQ(tally.of_protocol, 6);
}

}  // namespace
}  // namespace faultline::protocols::raft_voters_test
