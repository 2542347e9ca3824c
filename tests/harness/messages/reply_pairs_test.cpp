#include "tests/harness/messages/read_exchange.hpp"

namespace faultline::messages::protocol_reader_test {
namespace {

TEST_F(ProtocolReaderTest, AReplyTakesItsKindFromTheOnlyOpenRequest) {
  const MessagePtr request = ask(wire(R"({"term": 3, "lastIncludedIndex": 5})"));
  const MessagePtr reply = answer(wire(R"({"term": 3})"));
  EXPECT_EQ(reply->request, request);
  EXPECT_EQ(reply->text(Protocol::raft), "snapshot-reply yes, term 3");
  EXPECT_EQ(answer(wire(kYes))->request, nullptr) << "it is answered";
}

TEST_F(ProtocolReaderTest, OverlappingRequestsAreNotPairedUntilAllAreAnswered) {
  ask(wire(kAppend));
  ask(wire(kAppend));
  EXPECT_EQ(answer(wire(kYes))->request, nullptr);
  ask(wire(kAppend));
  EXPECT_EQ(answer(wire(kYes))->request, nullptr);
  EXPECT_EQ(answer(wire(kYes))->request, nullptr);
  const MessagePtr alone = ask(wire(kAppend));
  EXPECT_EQ(answer(wire(kYes))->request, alone);
}

TEST_F(ProtocolReaderTest, OverlappingRequestsArePairedIfRepliesAreInOrder) {
  mapping_.replies_in_order = true;
  const MessagePtr first = ask(wire(kAppend));
  const MessagePtr second = ask(wire(kAppend));
  EXPECT_EQ(answer(wire(kYes))->request, first);
  EXPECT_EQ(answer(wire(kYes))->request, second);
}

TEST_F(ProtocolReaderTest, OverlappingRequestsArePairedByAMappedId) {
  mapping_.fields = {{Role::id, at({"seq"})}};
  const MessagePtr first = ask(wire(R"({"term": 3, "prev_index": 7, "seq": 1})"));
  const MessagePtr second = ask(wire(R"({"term": 3, "prev_index": 8, "seq": 2})"));
  EXPECT_EQ(ask(wire(R"({"term": 3, "ok": true, "seq": 2})"))->request, nullptr) << "it is n1's";
  EXPECT_EQ(answer(wire(R"({"term": 3, "ok": true, "seq": 2})"))->request, second);
  EXPECT_EQ(answer(wire(R"({"term": 3, "ok": true, "seq": 1})"))->request, first);
}

TEST_F(ProtocolReaderTest, AnIdThatTwoOpenRequestsHavePairsNothing) {
  mapping_.fields = {{Role::id, at({"seq"})}};
  ask(wire(R"({"term": 3, "prev_index": 7, "seq": 1})"));
  ask(wire(R"({"term": 3, "prev_index": 8, "seq": 1})"));
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(answer(wire(R"({"term": 3, "ok": true, "seq": 1})"))->request, nullptr);
  const MessagePtr third = ask(wire(R"({"term": 3, "prev_index": 9, "seq": 1})"));
  EXPECT_EQ(answer(wire(R"({"term": 3, "ok": true, "seq": 1})"))->request, third);
}

}  // namespace
}  // namespace faultline::messages::protocol_reader_test
