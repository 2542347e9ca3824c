// Tests which bytes count as unread at the end of a run.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/harness/messages/wire/wire_lines.hpp"

namespace faultline::messages {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;

std::string unread_after(const WireWrites& writes, Side side = Side::opener) {
  Conversation conversation;
  for (const auto& [writer, bytes] : writes) conversation.read(writer, bytes);
  EXPECT_TRUE(conversation.has_leftover(side));
  return conversation.unread(side);
}

std::string after_big4(const std::string& payload) {
  return wire_hex(fmt::format("{:08x}", payload.size())) + payload;
}

// The length asks for 64 KB, and the first field of a protobuf hides all that follows.
const std::string kMisread = wire_hex("000100000aff7f0102030405");

TEST(Unread, AMessageThatIsCutOffAnywhereIsNot) {
  const std::string json = R"({"term":-1.5e3,"ok":true,"e":[{"c":"a\"\u00e4 ä"},null]})";
  const std::string msgpack = "\x82\xa4Term\x02\xa3Log\x92\xc4\x02xy\xcd\x01\x02";
  const std::string protobuf = "\x08\x01\x1a\x04\x08\x01\x10\x02\x20\x81\x01";
  for (const std::string& message :
       {json, "vote " + json, msgpack, after_big4(json + "\n"), after_big4(msgpack),
        after_big4(protobuf), '\x0b' + protobuf, http_post("/a", protobuf),
        "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nb\r\n" + protobuf +
            "\r\n0\r\n\r\n"}) {
    for (const std::size_t piece : {1, 5, 999}) {
      Conversation conversation;
      const std::string twice = message + message;
      for (std::size_t at = 0; at < twice.size(); at += piece) {
        conversation.read(Side::opener, twice.substr(at, piece));
        EXPECT_EQ(conversation.unread(Side::opener), "")
            << testing::PrintToString(twice.substr(0, at + piece));
      }
    }
  }
}

TEST(Unread, ALargeMessageInManyWritesIsNot) {
  const std::string message = after_big4("\x0a\x80\x80\x04" + std::string(1 << 16, 'x'));
  for (const std::size_t piece : {512, 1000, 1460, 4096}) {
    WireWrites writes;
    for (std::size_t at = 0; at + piece < message.size(); at += piece) {
      writes.push_back(opener(message.substr(at, piece)));
      writes.push_back(acceptor("{}"));
    }
    EXPECT_EQ(unread_after(writes), "") << piece;
  }
}

TEST(Unread, JsonFromAnEncoderWithoutABufferIsNot) {
  WireWrites writes = {opener("{\"entries\":[")};
  for (int i = 0; i < 20; ++i) writes.insert(writes.end(), {opener("{\"a\":1},"), acceptor("{}")});
  EXPECT_EQ(unread_after(writes), "");
}

TEST(Unread, AValueEndsLongBeforeItsSupposedLength) {
  const std::string misread = "\0\1\0\0"s + R"({"type":"vote","term":1,"last_index":0})";
  EXPECT_THAT(unread_after({opener(misread)}), HasSubstr("43 bytes complete no message"));
  EXPECT_NE(unread_after({opener(after_big4("{}") + misread)}), "");
}

TEST(Unread, TheConversationGoesOn) {
  EXPECT_EQ(unread_after({opener(kMisread), acceptor(kMisread)}), "");
  EXPECT_THAT(unread_after({opener(kMisread), acceptor(kMisread), opener(kMisread)}),
              HasSubstr("has answered"));
  EXPECT_EQ(unread_after(WireWrites(3, opener(kMisread))), "");
  EXPECT_THAT(unread_after(WireWrites(7, opener(kMisread))), HasSubstr("begin alike"));
}

TEST(Unread, ABodyOfHttpNeverEnds) {
  const auto get = opener("GET /a HTTP/1.1\r\n\r\n");
  const std::string open = "HTTP/1.0 200 OK\r\n\r\n";
  EXPECT_THAT(unread_after({get, acceptor(open + "\x08\x01")}, Side::acceptor),
              HasSubstr("no Content-Length"));
  EXPECT_EQ(unread_after({get, acceptor(open + "{\"a\":")}, Side::acceptor), "");
  WireWrites events = {get, acceptor(kChunkedReply)};
  events.resize(12, acceptor("a\r\ndata: {}\n\n\r\n"));
  EXPECT_THAT(unread_after(events, Side::acceptor), HasSubstr("begin alike"));
}

TEST(Unread, WholeMessagesAndProblemsLeaveNothing) {
  for (const std::string& bytes : {"{}\n"s, "a {}\n"s, "\x16\x03\x01\x02"s, http_post("/a", "x")}) {
    Conversation conversation;
    conversation.read(Side::opener, bytes);
    EXPECT_FALSE(conversation.has_leftover(Side::opener)) << bytes;
    EXPECT_FALSE(conversation.has_leftover(Side::acceptor));
  }
}

}  // namespace
}  // namespace faultline::messages
