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

TEST(MessageText, TheEscapedTextHasEveryByteUpToALimit) {
  EXPECT_EQ(escape_message("a\r\n\0\xff\\x"s), "a\r\n\\x00\\xff\\x5cx");
  EXPECT_EQ(escape_message(std::string(4096, 'x')), std::string(4096, 'x'));
  EXPECT_EQ(escape_message(std::string(4097, 'x')), std::string(4096, 'x') + "...");
}

}  // namespace
}  // namespace faultline::virtual_time
