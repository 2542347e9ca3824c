#include "harness/messages/protocol_reader.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/messages/read_exchange.hpp"

namespace faultline::messages::protocol_reader_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(ProtocolReaderTest, KnowsTheMessagesOfThePaperByTheirFields) {
  EXPECT_EQ(text(kVote), "vote, term 3, log ends at 7 of term 2");
  EXPECT_EQ(text(R"({"term": 3, "vote_granted": false})"), "vote-reply no, term 3");
  EXPECT_EQ(text(kAppend), "append, term 3, entry 8 after 7 of term 2, commit 6");
  EXPECT_EQ(text(R"({"Term": 3, "Reject": false, "MatchIndex": 8})"),
            "append-reply yes, term 3, matches up to 8");
  EXPECT_EQ(text(R"({"term": 3, "lastIncludedIndex": 5, "lastIncludedTerm": 1})"),
            "snapshot, term 3, up to entry 5 of term 1");
  EXPECT_EQ(tally().problem, "");
  EXPECT_THAT(tally().gaps, IsEmpty());
}

TEST_F(ProtocolReaderTest, TakesTheKindFromTheWireATypeOrAWrapper) {
  EXPECT_EQ(text(R"({"term": 3})", "Raft.PreVote"), "pre-vote, term 3");
  EXPECT_EQ(text(R"({"body": {"type": "pre_vote", "term": 3}})"), "pre-vote, term 3");
  EXPECT_EQ(text(R"({"PreVote": {"term": 3}})"), "pre-vote, term 3");
}

TEST_F(ProtocolReaderTest, AClientsAppendIsNoMessageOfTheProtocol) {
  EXPECT_EQ(text(R"({"key": "a", "value": 1})", "KV.Append"), "other");
  EXPECT_EQ(tally().others, 1);
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, AHeartbeatOfTerm0IsNoMessageOfTheProtocol) {
  EXPECT_EQ(ask(wire(R"({"term": 0})", "heartbeat"))->kind, MessageKind::other);
  EXPECT_EQ(ask(wire(R"({"term": 1})", "heartbeat"))->kind, MessageKind::heartbeat);
  EXPECT_EQ(ask(wire(kAppend, "heartbeat"))->kind, MessageKind::append);
  EXPECT_EQ(tally().others, 1);
  EXPECT_EQ(tally().not_understood, 0);
}

TEST_F(ProtocolReaderTest, OnlyTheLastPartOfASnapshotNamesItsIndex) {
  const std::string part = R"({"term": 3, "lastIncludedIndex": 5, "offset": 0)";
  EXPECT_EQ(text(part + "}"), "snapshot, term 3");
  EXPECT_EQ(text(part + R"(, "done": false})"), "snapshot, term 3");
  EXPECT_EQ(text(part + R"(, "done": true})"), "snapshot, term 3, up to entry 5");
}

TEST_F(ProtocolReaderTest, EntriesHaveDigestsAndMayChangeTheMembers) {
  const WireMessage request = wire(R"({"term": 3, "prev_index": 0, "entries": [
      {"term": 3, "cmd": "a", "type": "ConfChange"}, {"term": 3, "cmd": "a", "type": 5}]})");
  auto entries = ask(request)->entries;
  ASSERT_EQ(entries.size(), 2U);
  EXPECT_NE(entries[0].digest, 0U);
  EXPECT_EQ(entries[0].digest, entries[1].digest);
  EXPECT_TRUE(entries[0].changes_members && !entries[1].changes_members);
  mapping_.member_entries = {"5"};
  entries = ask(request)->entries;
  EXPECT_TRUE(!entries[0].changes_members && entries[1].changes_members);
}

TEST_F(ProtocolReaderTest, AMappingNamesKindsAndFields) {
  mapping_.fields = {{Role::term, at({"epoch"})}};
  mapping_.kinds[MessageKind::vote] = {{.names = {"Ask"}},
                                       {{Role::last_log_index, at({"at", "0"})}}};
  mapping_.kinds[MessageKind::heartbeat] = {{.values = {{{"op"}, {"8"}}, {{"live"}, {"1"}}}}};
  mapping_.labels = {{"proposal", {.values = {{{"op"}, {"2"}}}}}};
  EXPECT_EQ(text(R"({"epoch": 3, "at": [7, 2]})", "Ask"), "vote, term 3, log ends at 7");
  EXPECT_EQ(text(R"({"epoch": 3, "op": 8, "live": true})"), "heartbeat, term 3");
  EXPECT_EQ(text(R"({"epoch": 3, "op": 8, "live": false})"), "other");
  EXPECT_EQ(read(wire(R"({"op": 2})"), 0).label, "proposal");
  WireMessage reply = wire(R"({"epoch": 3, "ok": true})", "Ask");
  reply.is_reply = true;
  reply.channel = 9;
  EXPECT_EQ(answer(reply)->text(Protocol::raft), "vote-reply yes, term 3");
}

TEST_F(ProtocolReaderTest, APrefixLeavesOutTheMessagesOfAnotherGroup) {
  mapping_.prefix = "/data/";
  EXPECT_EQ(ask(wire(kVote, "/meta/vote"))->kind, MessageKind::other);
  EXPECT_EQ(ask(wire(kVote, "/data/vote"))->kind, MessageKind::vote);
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, ProtocolBuffersWithoutASchemaNeedTheNumbersOfTheirFields) {
  WireMessage request = wire(R"({"1": 3, "3": 7})", "raft.Raft/AppendEntries");
  request.is_protobuf = true;
  EXPECT_EQ(ask(request)->kind, MessageKind::other);
  EXPECT_THAT(tally().problem, HasSubstr("the term is not found"));
  request.fields["5"] = Json::binary({0x08, 0x03});
  mapping_.fields = {{Role::term, at({"1"})},    {Role::prev_log_index, at({"3"})},
                     {Role::entries, at({"5"})}, {Role::prev_log_term, at({"4"})},
                     {Role::commit, at({"6"})},  {Role::entry_term, at({"1"})}};
  EXPECT_EQ(ask(request)->text(Protocol::raft), "append, term 3, entry 8 after 7 of term 0");
}

TEST_F(ProtocolReaderTest, AMessageOfAnotherTypeIsNoReplyAlthoughItsFieldsCountAsZero) {
  mapping_.fields = {{Role::term, at({"4"})}, {Role::refused, at({"10"})}};
  mapping_.kinds[MessageKind::heartbeat].test.values = {{{"1"}, {"8"}}};
  const auto typed = [](const char* fields) {
    WireMessage message = wire(fields);
    message.is_protobuf = true;
    return message;
  };
  EXPECT_EQ(ask(typed(R"({"1": 8, "4": 2})"))->kind, MessageKind::heartbeat);
  EXPECT_EQ(answer(typed(R"({"1": 2})"))->kind, MessageKind::other);
}

TEST_F(ProtocolReaderTest, APreVoteHasEachFieldOfAVoteThatItDoesNotNameItself) {
  mapping_.kinds[MessageKind::vote].fields = {{Role::term, at({"epoch"})}};
  mapping_.kinds[MessageKind::pre_vote].fields = {{Role::last_log_index, at({"tip"})}};
  EXPECT_EQ(text(R"({"epoch": 3, "tip": 7})", "pre_vote"), "pre-vote, term 3, log ends at 7");
}

TEST_F(ProtocolReaderTest, OmittedZerosDoNotMakeAClientsAppendOneOfTheProtocol) {
  mapping_.omits_zeros = true;
  mapping_.kinds[MessageKind::append].fields = {{Role::term, at({"epoch"})}};
  EXPECT_EQ(text(R"({"key": "a"})", "append"), "other");
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, AFlagMakesAPreVote) {
  EXPECT_EQ(text(R"({"term": 3, "is_pre_vote": true})", "vote"), "pre-vote, term 3");
  EXPECT_EQ(text(R"({"term": 3, "PreVote": false, "urgent": true})", "vote"), "vote, term 3");
  EXPECT_EQ(text(R"({"term": 3, "LeadershipTransfer": true, "dry": false})", "vote"),
            "vote, term 3");
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, AnUnknownFlagOrASecondNameOfVotesCallsForASecondReading) {
  ask(wire(kVote, "Elect"));
  EXPECT_FALSE(reader_->is_unsure());
  ask(wire(kVote, "Canvass"));
  EXPECT_TRUE(reader_->is_unsure());
  reader_.reset();
  ask(wire(R"({"term": 3, "lastLogIndex": 7, "lastLogTerm": 2, "dry": true})", "vote"));
  EXPECT_TRUE(reader_->is_unsure());
}

TEST_F(ProtocolReaderTest, NoLaterMessageIsJudgedAfterOneThatLacksABasicField) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {R"({"term": 1, "prev_index": 0, "entries": [{"cmd": 1}]})", "lack entry_term"},
      {R"({"term": 1, "prev_index": 0, "batch": [{"term": 1}]})", "lack entries"},
      {R"({"type": "append", "term": 1, "entries": [{"term": 1}]})", "lack entry_index"},
      {R"({"type": "vote_reply", "term": 1})", "lack ok, such as {type:"},
      {R"({"type": "append", "term": "one"})", "the term is not found"},
      {R"({"term": 1, "prev_index": 0, "success": false})", "the fields of several kinds"}};
  for (const auto& [fields, problem] : cases) {
    reader_.reset();
    ask(wire(fields));
    EXPECT_THAT(tally().problem, HasSubstr(problem));
    EXPECT_EQ(tally().problem_since, now_) << fields;
  }
}

TEST_F(ProtocolReaderTest, AVoteNeedsThePositionOfItsLogOnceThereAreEntries) {
  ask(wire(R"({"term": 3, "tip": 7})", "vote"));
  EXPECT_EQ(tally().problem, "");
  ASSERT_EQ(tally().gaps.size(), 2U);
  EXPECT_THAT(tally().gaps[0].rules, ElementsAre("stale-vote", "forgotten-entry"));
  EXPECT_EQ(tally().gaps[0].why, "1 of 1 vote messages lack last_log_index");
  EXPECT_EQ(tally().gaps[0].sample, "{term:3 tip:7}");
  ask(wire(kAppend));
  ask(wire(R"({"term": 4, "tip": 8})", "vote"));
  EXPECT_THAT(tally().problem, HasSubstr("2 of 2 vote messages lack last_log_index"));
  EXPECT_EQ(tally().problem_since, kNever) << "the other rules still hold";
  mapping_.fields = {{Role::last_log_index, {}}, {Role::last_log_term, {}}};
  EXPECT_EQ(tally().problem, "") << "the user has said that there is none";
  EXPECT_EQ(tally().gaps.size(), 2U);
}

TEST_F(ProtocolReaderTest, AMappedFieldThatNoMessageHasIsAProblem) {
  mapping_.fields = {{Role::commit, at({"comit"})}};
  ask(wire(kAppend));
  EXPECT_THAT(tally().problem, HasSubstr("lack commit, which the mapping seeks in comit"));
}

TEST_F(ProtocolReaderTest, TheMessagesOfABatchArePairedByTheirPlaces) {
  const auto batch = [](const std::string& items, bool is_reply) {
    return WireMessage{"/batch", Json::parse(R"({"term": 3, "all": [)" + items + "]}"), 1,
                       is_reply};
  };
  const auto requests = read_all(batch(R"({"prev_index": 7}, {"prev_index": 8})", false), 0);
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(requests[1].message->text(Protocol::raft), "append, term 3, no entries after 8");
  EXPECT_EQ(answer(batch(R"({"success": true})", true))->request, nullptr) << "one is missing";
  EXPECT_EQ(answer(batch(R"({"success": true}, {"success": true})", true))->request,
            requests[1].message);
}

TEST_F(ProtocolReaderTest, AReplyHasTheGroupOfItsRequestOrItsOwn) {
  mapping_.fields = {{Role::group, at({"shard"})}};
  ask(wire(R"({"term": 3, "prev_index": 7, "shard": 5})"));
  EXPECT_EQ(read(wire(kYes), 1).message->group, "5");
  EXPECT_EQ(tally().problem, "");
  answer(wire(kYes));
  EXPECT_THAT(tally().problem, HasSubstr("it names no group"));
}

TEST_F(ProtocolReaderTest, AVoteMayNameTheNodeThatItIsFor) {
  mapping_.fields = {{Role::ok, {.at = {{"vote"}}, .same_as = {"candidate"}}}};
  ask(wire(R"({"term": 3, "candidate": "a1f0"})", "vote"));
  EXPECT_TRUE(answer(wire(R"({"term": 3, "vote": "a1f0"})", "vote_reply"))->is_ok);
  EXPECT_FALSE(answer(wire(R"({"term": 3, "vote": "77c2"})", "vote_reply"))->is_ok);
}

TEST_F(ProtocolReaderTest, ARefusalIsPairedByTheIndexThatItRepeats) {
  mapping_.fields = {{Role::refused_index, at({"at"})}};
  const MessagePtr request = ask(wire(kAppend));
  const WireMessage refusal = wire(R"({"term": 3, "ok": false, "at": 7})", "append_reply");
  EXPECT_EQ(answer(refusal)->request, nullptr) << "it has not arrived";
  request->arrived_order = 1;
  EXPECT_EQ(answer(refusal)->request, request);
  EXPECT_EQ(answer(refusal)->request, nullptr);
}

TEST_F(ProtocolReaderTest, BytesThatCannotBeDecodedAreAProblemFromTheFirstOn) {
  ask({.problem = "it is TLS"});
  ask({.problem = "it is compressed"});
  EXPECT_EQ(tally().problem,
            "a message from n1 to n2 cannot be decoded: it is TLS; if it belongs to another "
            "protocol, set other_traffic");
  EXPECT_EQ(tally().problem_since, kSecond);
  EXPECT_EQ(tally().not_understood, 2);
}

TEST_F(ProtocolReaderTest, OtherTrafficIsNoExcuseOnAConnectionOfTheProtocol) {
  mapping_.has_other_traffic = true;
  ask({.problem = "it is TLS"});
  EXPECT_EQ(tally().problem, "");
  ask(wire(kVote, "vote"));
  ask({.problem = "it is TLS"});
  EXPECT_EQ(tally().problem_since, 3 * kSecond);
}

TEST_F(ProtocolReaderTest, RawBytesMayFollowASnapshot) {
  ask(wire(R"({"term": 3, "lastIncludedIndex": 5})"));
  ask({.problem = "its format is not known"});
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, TheRecordsOfASnapshotMayBeNamedLikeMessages) {
  mapping_.kinds[MessageKind::snapshot] = {{.names = {"type-2"}}};
  ask(wire(R"({"term": 3, "lastIncludedIndex": 5})", "type-2"));
  EXPECT_EQ(ask(wire(R"({"Key": "nodes", "Value": 1})", "type-2"))->kind, MessageKind::other);
  EXPECT_EQ(tally().problem, "");
}

TEST_F(ProtocolReaderTest, WithoutACommitIndexItsRulesAreNotJudged) {
  mapping_.skipped = {"old-term"};
  ask(wire(R"({"term": 3, "prev_index": 7})"));
  EXPECT_THAT(tally().skipped, ElementsAre("old-term"));
  EXPECT_THAT(tally().gaps.at(0).rules,
              ElementsAre("false-ack", "early-commit", "commit-replaced"));
  ask(wire(R"({"term": 3, "commit": 7})", "heartbeat"));
  EXPECT_THAT(tally().gaps, IsEmpty());
}

TEST_F(ProtocolReaderTest, AMessageOutsideOfThePrefixIsNotOfTheProtocol) {
  mapping_.prefix = "/raft";
  EXPECT_EQ(ask(wire(kAppend, "/raft/message"))->kind, MessageKind::append);
  EXPECT_EQ(ask(wire(kAppend, "/leases"))->kind, MessageKind::other);
}

TEST_F(ProtocolReaderTest, APromiseSaysYesEvenIfItIsPaired) {
  mapping_.protocol = Protocol::paxos;
  for (const bool is_paired : {false, true}) {
    mapping_.replies_in_order = is_paired;
    open_ = {};
    ask(wire(R"({"ballot": 9, "from_slot": 1})", "prepare"));
    const MessagePtr promise = answer(wire(R"({"ballot": 9, "accepted": []})", "promise"));
    EXPECT_EQ(promise->request != nullptr, is_paired);
    EXPECT_TRUE(promise->is_ok) << is_paired;
  }
}

TEST_F(ProtocolReaderTest, AVoteDoesNotAnswerAnAppendAndAFailureAnswersNothing) {
  ask(wire(kAppend));
  EXPECT_EQ(answer(wire(R"({"term": 3, "voteGranted": true})"))->request, nullptr);
  ask(wire(kAppend));
  WireMessage failure = wire(kYes);
  failure.is_reply = failure.is_failure = true;
  EXPECT_EQ(answer(failure)->kind, MessageKind::other);
}

// It may answer a request that came on an earlier connection.
TEST_F(ProtocolReaderTest, AReplyThatNamesItsKindOrIndexIsNotPairedOnAPlainStream) {
  ask(wire(kAppend));
  EXPECT_EQ(answer(wire(kYes, "append_reply"))->request, nullptr);
  open_ = {};
  ask(wire(kAppend));
  EXPECT_EQ(answer(wire(R"({"term": 3, "ok": true, "match_index": 7})"))->request, nullptr);
}

TEST_F(ProtocolReaderTest, TheNameOfAReplyMayGiveItsAnswer) {
  EXPECT_EQ(text(R"({"type": "append_rejected", "term": 3})"), "append-reply no, term 3");
  EXPECT_EQ(text(R"({"term": 3})", "VoteDenied"), "vote-reply no, term 3");
  EXPECT_EQ(text(R"({"term": 3})", "VoteGranted"), "vote-reply yes, term 3");
  mapping_.protocol = Protocol::paxos;
  for (const char* const kind : {"accept_nack", "accept_reject"})
    EXPECT_EQ(text(R"({"ballot": 9})", kind), "accept-reply no, ballot 9");
}

TEST_F(ProtocolReaderTest, APromiseNeedsNoFlagToSayYes) {
  mapping_.protocol = Protocol::paxos;
  ask(wire(R"({"ballot": 9, "from_slot": 1})", "prepare"));
  EXPECT_TRUE(answer(wire(R"({"ballot": 9, "accepted": []})", "promise"))->is_ok);
}

TEST_F(ProtocolReaderTest, ReadsMultiPaxos) {
  mapping_.protocol = Protocol::paxos;
  EXPECT_EQ(text(R"({"ballot": [3, 1], "from_slot": 4})", "prepare"),
            "prepare, ballot 3.1, from slot 4");
  EXPECT_EQ(text(R"({"ballot": 9, "accepted": []})", "promise"),
            "prepare-reply yes, ballot 9, reports nothing");
  EXPECT_EQ(text(R"({"ballot": 9, "accepted": [{"slot": 5, "ballot": 2, "value": "b"},
                                               {"slot": 4, "ballot": 2, "value": "a"}]})",
                 "promise"),
            "prepare-reply yes, ballot 9, reports slots 4..5");
  EXPECT_EQ(text(R"({"ballot": 9, "slot": 4, "values": ["a", "b"], "commit": 4})", "accept"),
            "accept, ballot 9, slots 4..5, commit 4");
  EXPECT_EQ(text(R"({"slot": 4, "value": "a"})", "decide"), "chosen, slot 4");
  EXPECT_EQ(tally().problem, "");
  ask(wire(R"({"ballot": 9, "value": "a"})", "accept"));
  EXPECT_THAT(tally().problem, HasSubstr("1 of 2 accept messages lack slot"));
}

TEST_F(ProtocolReaderTest, ReadsPaxosWithABallotForEachSlot) {
  mapping_.protocol = Protocol::paxos;
  EXPECT_EQ(text(R"({"Seq": 4, "N": 9})", "Paxos.Prepare"), "prepare, ballot 9, for slot 4");
  const MessagePtr promise = answer(wire(R"({"OK": true, "Na": 2, "Va": "a"})"));
  EXPECT_EQ(promise->text(Protocol::paxos), "prepare-reply yes, reports slot 4");
  const MessagePtr accept = ask(wire(R"({"Seq": 4, "N": 9, "V": "a"})", "Paxos.Accept"));
  EXPECT_EQ(accept->entries.at(0).digest, promise->entries.at(0).digest);
}

TEST_F(ProtocolReaderTest, TheUnusedStructsOfAnEnvelopeDoNotCount) {
  EXPECT_EQ(text(std::string(R"({"type": "append", "vote": {"term": 0, "lastLogIndex": 0},
                                 "append": )") +
                 kAppend + "}"),
            text(kAppend));
}

TEST_F(ProtocolReaderTest, APromiseWithASecondListIsNotTakenForAllThatWasAccepted) {
  mapping_.protocol = Protocol::paxos;
  const std::string promise = R"({"ballot": 7, "ok": true, "accepted": [], "peers": [1, 2], )";
  EXPECT_TRUE(ask(wire(promise + R"("decided": []})", "promise"))->lists_values);
  EXPECT_FALSE(ask(wire(promise + R"("decided": [{"slot": 1}]})", "promise"))->lists_values);
}

}  // namespace
}  // namespace faultline::messages::protocol_reader_test
