#include "harness/environments/virtual/debugging/message_text.hpp"

#include <gtest/gtest.h>

#include <string>

namespace faultline::virtual_time {
namespace {

using namespace std::string_literals;

TEST(MessageText, HttpIsShownWithItsBodyAndWithoutItsHeaders) {
  EXPECT_EQ(summarize_message("POST /raft HTTP/1.1\r\nHost: n1\r\n\r\n{\"term\":3}"),
            "POST /raft HTTP/1.1 {\"term\":3}");
  EXPECT_EQ(summarize_message("HTTP/1.1 200 OK\r\nDate: now\r\n\r\n\x01\x02"),
            "HTTP/1.1 200 OK 2 bytes");
  EXPECT_EQ(summarize_message("GET / HTTP/1.1\r\nHost: n"), "GET / HTTP/1.1");
}

TEST(MessageText, LinesAreJoinedAndLongTextsAreCut) {
  EXPECT_EQ(summarize_message("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"), "*2 $3 GET $1 k");
  EXPECT_EQ(summarize_message(std::string(200, 'x')), std::string(200, 'x'));
  EXPECT_EQ(summarize_message(std::string(100'000, 'x')), std::string(197, 'x') + "...");
  EXPECT_EQ(summarize_message("\r\n"), "2 bytes");
  EXPECT_EQ(summarize_message(""), "0 bytes");
}

TEST(MessageText, BinaryDataIsShownByItsSizeAndItsWords) {
  EXPECT_EQ(summarize_message("\0\0ab\x03vote\xffnode-2"s), "16 bytes vote node-2");
}

TEST(MessageText, BinaryDataWithoutWordsIsShownInHexadecimal) {
  EXPECT_EQ(summarize_message("\x03\0\0\0\x01\x02\0\0\xff"s), "9 bytes 03.0102.ff");
}

TEST(MessageText, AProtobufIsShownByTheNumbersOfItsFields) {
  const std::string message = "\0\0\0\x0c\x08\x96\x01\x10\0\x1a\x05\x0a\x03key"s;
  EXPECT_EQ(summarize_message(message), R"(16 bytes {1:150 3:{1:"key"}})");
  EXPECT_EQ(summarize_message("10\r\n" + message + "\r\n"), R"(22 bytes {1:150 3:{1:"key"}})");
  EXPECT_EQ(summarize_message("\0\0\0\x02\x1a\x7f"s), "6 bytes .021a7f") << "a field is too long";
}

TEST(MessageText, GrpcIsDecodedBetweenOtherFrames) {
  const std::string data = "\0\0\x07\0\0\0\0\0\x01\0\0\0\0\x02\x28\x07"s;
  const std::string trailers = "\0\0\x01\x01\x05\0\0\0\x01\x88"s;
  EXPECT_EQ(summarize_message(data + data + trailers), "42 bytes {5:7} {5:7}");
}

TEST(MessageText, AProtobufNeedsNoLengthIfItsFieldsAreInOrder) {
  EXPECT_EQ(summarize_message("\x08\x05\x15\x01\x01\0\0"s), "7 bytes {1:5 2:257}");
  EXPECT_EQ(summarize_message("\x04\x08\x05\x10\x06"), "5 bytes {1:5 2:6}");
  EXPECT_EQ(summarize_message("\x10\x06\x08\x05"), "4 bytes 10060805");
}

TEST(MessageText, DocumentsShowTheirValuesAfterTheirHeader) {
  const std::string vote = "\x01\x83\xacLastLogIndex\xcd\x01\x02\xa5Peers\xc0\xa4Term\x02";
  EXPECT_EQ(summarize_message(vote), "31 bytes 01 {LastLogIndex:258 Term:2}");
  EXPECT_EQ(summarize_message(vote + vote),
            "62 bytes 01 {LastLogIndex:258 Term:2} 1 {LastLogIndex:258 Term:2}");
  EXPECT_EQ(summarize_message(vote.substr(0, 30)), "30 bytes LastLogIndex Peers Term");
  EXPECT_EQ(summarize_message("\xa2\x64term\x21\x63log\x82\xf5\x41\x1b"),
            "15 bytes {term:-2 log:[true <1 bytes>]}");
  EXPECT_EQ(summarize_message("\0\x0d{\"term\":\n 2}\n"s), "15 bytes 000d {term:2}");
}

TEST(MessageText, LongEntriesDoNotHideTheFieldsAfterThem) {
  const std::string message =
      "\x82\xa3Log\xdc\x20\x01" + std::string(0x2001, '\x07') + "\xa4Term\x02";
  EXPECT_EQ(summarize_message(message), "8207 bytes {Log:[...] Term:2}");
}

TEST(MessageText, EndlessNestingIsRefused) {
  for (const char opener : {'\x91', '\x81', '\x7f', '\xc6'}) {
    const std::string text = summarize_message("\xa1\x61k" + std::string(65'000, opener));
    EXPECT_TRUE(text.starts_with("65003 bytes a1616b")) << text;
  }
}

TEST(MessageText, TheEscapedTextHasEveryByteUpToALimit) {
  EXPECT_EQ(escape_message("a\r\n\0\xff\\x"s), "a\r\n\\x00\\xff\\x5cx");
  EXPECT_EQ(escape_message(std::string(4096, 'x')), std::string(4096, 'x'));
  EXPECT_EQ(escape_message(std::string(4097, 'x')), std::string(4096, 'x') + "...");
}

}  // namespace
}  // namespace faultline::virtual_time
