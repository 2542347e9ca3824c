// Each rule of Paxos, next to the legal exchanges that resemble its breach.
#include "checkers/protocols/paxos_judge.hpp"

#include <gtest/gtest.h>

#include "tests/checkers/protocols/exchange.hpp"

namespace faultline::protocols::paxos_judge_test {
namespace {

constexpr std::uint64_t kRed = 11;
constexpr std::uint64_t kBlue = 12;

ProtocolMessage prepare(std::int64_t ballot, std::int64_t first_slot = 1) {
  return {.kind = MessageKind::prepare, .term = ballot, .index = first_slot};
}
ProtocolMessage prepare_one(std::int64_t ballot, std::int64_t slot) {
  return {.kind = MessageKind::prepare, .is_one_slot = true, .term = ballot, .index = slot};
}
// Each entry is {slot, ballot, value}.
ProtocolMessage promise(std::initializer_list<ProtocolMessage::Entry> accepted = {}) {
  return {.is_ok = true, .lists_values = true, .entries = accepted};
}
ProtocolMessage accept(std::int64_t ballot, std::int64_t slot, std::uint64_t value,
                       std::int64_t commit = kUnknown) {
  return {.kind = MessageKind::accept,
          .term = ballot,
          .commit = commit,
          .entries = {{slot, kUnknown, value}}};
}
ProtocolMessage chosen(std::int64_t slot, std::uint64_t value) {
  return {.kind = MessageKind::chosen, .entries = {{slot, kUnknown, value}}};
}

class PaxosRules : public testing::Test {
 protected:
  // The request to the third node is lost. Returns the promise.
  MessagePtr lead(NodeId node, NodeId acceptor, const ProtocolMessage& request,
                  const ProtocolMessage& reply = promise()) {
    x_.send(node, kN1 + kN2 + kN3 - node - acceptor, request);
    return x_.answer(x_.deliver(node, acceptor, request), reply);
  }
  // n1 leads ballot 1, and n2 accepts kRed for slot 1. Returns that reply.
  MessagePtr choose_red() {
    lead(kN1, kN2, prepare(1));
    return x_.agree(kN1, kN2, accept(1, 1, kRed));
  }

  Exchange x_{Protocol::paxos};
};

TEST_F(PaxosRules, ABallotHasOneLeader) {
  lead(kN1, kN2, prepare(1));
  lead(kN3, kN2, prepare(1));
  const MessagePtr first = x_.send(kN1, kN2, accept(1, 1, kRed));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr second = x_.send(kN3, kN2, accept(1, 2, kBlue));
  EXPECT_EQ(x_.breaches(), only("two-leaders", kN3, {first, second}));
}

TEST_F(PaxosRules, SingleSlotsHaveTheirOwnBallots) {
  lead(kN1, kN2, prepare_one(5, 1));
  x_.agree(kN1, kN2, accept(5, 1, kRed));
  lead(kN3, kN2, prepare_one(5, 2));
  x_.agree(kN3, kN2, accept(5, 2, kBlue));
  lead(kN3, kN2, prepare_one(1, 3));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, ALeaderNeedsThePromisesOfAMajority) {
  const MessagePtr request = lead(kN1, kN2, prepare(ballot_of(3, 1)), {})->request;
  const MessagePtr leads = x_.send(kN1, kN2, accept(ballot_of(3, 1), 1, kRed));
  ASSERT_EQ(x_.breaches(), only("no-majority", kN1, {request, leads}));
  EXPECT_EQ(x_.report().breaches[0].sentence,
            "n1 leads ballot 3.1 with 1 of the 2 promises that it needs");
}

TEST_F(PaxosRules, OnlyTheLowestBallotNeedsNoPromises) {
  x_.send(kN2, kN3, prepare(2));
  x_.send(kN2, kN1, prepare(2));
  x_.agree(kN1, kN2, accept(1, 1, kRed));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr leads = x_.send(kN3, kN2, accept(3, 2, kBlue));
  EXPECT_EQ(x_.breaches(), only("no-majority", kN3, {leads}));
}

TEST_F(PaxosRules, AnAcceptorMustKeepItsPromise) {
  lead(kN1, kN2, prepare(1));
  const MessagePtr promised = lead(kN3, kN2, prepare(2));
  x_.refuse(kN1, kN2, accept(1, 1, kRed));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr ack = x_.agree(kN1, kN2, accept(1, 1, kRed));
  EXPECT_EQ(x_.breaches(), only("old-ballot", kN2, {promised, ack->request, ack}));
}

TEST_F(PaxosRules, AReplyWithAHigherBallotThanItsRequestIsARefusal) {
  lead(kN3, kN2, prepare(2));
  x_.answer(x_.deliver(kN1, kN2, accept(1, 1, kRed)), {.is_ok = true, .term = 2});
  lead(kN1, kN2, prepare(1), {.is_ok = true, .term = 2});
  lead(kN3, kN2, prepare(3));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr again = lead(kN1, kN2, prepare(4), {.is_ok = true, .term = 5})->request;
  const MessagePtr leads = x_.send(kN1, kN2, accept(4, 1, kRed));
  EXPECT_EQ(x_.breaches(), only("no-majority", kN1, {again, leads}));
}

TEST_F(PaxosRules, AnUnpairedReplyAcceptsOnlyAProposalThatItCanBeAbout) {
  const ProtocolMessage reply{
      .kind = MessageKind::accept_reply, .is_ok = true, .term = 2, .entries = {{1}}};
  lead(kN3, kN2, prepare(2));
  const MessagePtr proposal = x_.send(kN3, kN2, accept(2, 1, kBlue));
  x_.deliver(kN1, kN2, accept(1, 1, kRed));
  x_.send(kN2, kN1, reply);
  x_.arrive(proposal);
  x_.send(kN2, kN1, reply);  // It may still be about the proposal of n1.
  lead(kN3, kN2, prepare(3));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr ack = x_.send(kN2, kN3, reply);
  const MessagePtr promised = lead(kN3, kN2, prepare(4));
  EXPECT_EQ(x_.breaches(), only("forgotten-value", kN2, {ack, promised->request, promised}));
}

TEST_F(PaxosRules, AThreadMaySendTheReplyOfALowerBallotLate) {
  lead(kN1, kN2, prepare(1));
  const MessagePtr request = x_.deliver(kN1, kN2, accept(1, 1, kRed));
  lead(kN3, kN2, prepare(2), promise({{1, 1, kRed}}));
  x_.answer(request, {.is_ok = true});
  x_.send(kN2, kN1, {.kind = MessageKind::accept_reply, .is_ok = true, .term = 1});
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, ABallotHasOneValueForASlot) {
  const MessagePtr first = choose_red()->request;
  x_.send(kN1, kN3, accept(1, 1, kRed));
  x_.send(kN1, kN3, accept(1, 2, kBlue));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr second = x_.send(kN1, kN3, accept(1, 1, kBlue));
  EXPECT_EQ(x_.breaches(), only("two-values", kN1, {first, second}));
}

TEST_F(PaxosRules, APromiseMustReportWhatWasAccepted) {
  const MessagePtr ack = choose_red();
  x_.restart(kN2);
  const MessagePtr promised = lead(kN3, kN2, prepare(2));
  EXPECT_EQ(x_.breaches(), only("forgotten-value", kN2, {ack, promised->request, promised}));
}

TEST_F(PaxosRules, APromiseMayLeaveOutWhatIsNotAskedForOrChosen) {
  choose_red();
  lead(kN3, kN2, prepare(2, 2));
  ProtocolMessage knows_it = promise();
  knows_it.commit = 1;
  lead(kN3, kN2, prepare(3), knows_it);
  lead(kN3, kN2, prepare(4), {.is_ok = true});  // Its values were not found.
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, ALeaderMustProposeTheReportedValue) {
  choose_red();
  const MessagePtr promised = lead(kN3, kN2, prepare(2), promise({{1, 1, kRed}}));
  const MessagePtr proposal = x_.send(kN3, kN2, accept(2, 1, kBlue));
  EXPECT_EQ(x_.breaches(), only("wrong-value", kN3, {promised, proposal}));
}

TEST_F(PaxosRules, ALeaderIsFreeInSlotsThatNobodyReports) {
  choose_red();
  lead(kN3, kN2, prepare(2), promise({{1, 1, kRed}}));
  x_.send(kN3, kN2, accept(2, 1, kRed));
  x_.send(kN3, kN2, accept(2, 2, kBlue));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, ALeaderMayGoByAMajorityThatReportsNothing) {
  lead(kN1, kN2, prepare(1));
  x_.send(kN1, kN2, accept(1, 1, kRed));
  lead(kN3, kN1, prepare(2), promise({{1, 1, kRed}}));
  lead(kN3, kN2, prepare(2));
  x_.send(kN3, kN2, accept(2, 1, kBlue));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, ALeaderMayProposeAValueThatOnlyItselfHasAccepted) {
  lead(kN1, kN2, prepare(1));
  x_.send(kN1, kN2, accept(1, 1, kRed));
  lead(kN3, kN2, prepare(2));
  x_.restart(kN3);  // It has accepted kBlue in ballot 2, and sent it to nobody.
  lead(kN3, kN1, prepare(3), promise({{1, 1, kRed}}));
  x_.send(kN3, kN2, accept(3, 1, kBlue));
  EXPECT_EQ(x_.breaches(), Breaches{});
}

TEST_F(PaxosRules, AValueIsNotChosenBeforeItHasReachedAMajority) {
  lead(kN1, kN2, prepare(1));
  const MessagePtr lost = x_.send(kN1, kN2, accept(1, 1, kRed));
  const MessagePtr announced = x_.send(kN1, kN3, chosen(1, kRed));
  EXPECT_EQ(x_.breaches(), only("early-commit", kN1, {lost, announced}));
}

TEST_F(PaxosRules, ACommitMayNameTheSlotAfterTheLastChosenOne) {
  lead(kN1, kN2, prepare(1));
  x_.agree(kN1, kN2, accept(1, 1, kRed, 1));
  const MessagePtr lost = x_.send(kN1, kN2, accept(1, 2, kBlue, 2));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr announced = x_.send(kN1, kN2, accept(1, 3, kBlue, 3));
  EXPECT_EQ(x_.breaches(), only("early-commit", kN1, {lost, announced}));
}

TEST_F(PaxosRules, ASlotHasOneChosenValue) {
  choose_red();
  const MessagePtr first = x_.send(kN1, kN2, chosen(1, kRed));
  x_.send(kN2, kN3, chosen(1, kRed));
  EXPECT_EQ(x_.breaches(), Breaches{});
  const MessagePtr second = x_.send(kN3, kN2, chosen(1, kBlue));
  EXPECT_EQ(x_.breaches("commit-replaced"), only("commit-replaced", kN3, {first, second}));
}

TEST_F(PaxosRules, OnlyALowerBallotMayProposeAnotherValueThanTheChosenOne) {
  lead(kN3, kN2, prepare(1));
  lead(kN1, kN2, prepare(2));
  x_.agree(kN1, kN2, accept(2, 1, kRed, 1));
  const MessagePtr announced = x_.send(kN1, kN2, accept(2, 2, kRed, 2));
  x_.send(kN3, kN2, accept(1, 1, kBlue));
  EXPECT_EQ(x_.breaches(), Breaches{});
  lead(kN3, kN2, prepare(3), {.is_ok = true});
  const MessagePtr proposal = x_.send(kN3, kN2, accept(3, 1, kBlue));
  EXPECT_EQ(x_.breaches(), only("commit-replaced", kN3, {announced, proposal}));
}

TEST_F(PaxosRules, AFarSlotIsIgnored) {
  choose_red();
  for (const std::int64_t slot : {ProtocolMessage::kMaxNumber, -ProtocolMessage::kMaxNumber}) {
    x_.agree(kN1, kN2, accept(1, slot, kRed, slot));
    x_.send(kN1, kN2, chosen(slot, kBlue));
  }
  EXPECT_EQ(x_.breaches(), Breaches{});
}

}  // namespace
}  // namespace faultline::protocols::paxos_judge_test
