// Plays the writes of a connection, and shows the messages that they give as lines of text.
#pragma once

#include <gtest/gtest.h>

#include <random>

#include "harness/messages/wire/conversation.hpp"
#include "harness/messages/wire/fields_text.hpp"

namespace faultline::messages {

using WireWrites = std::vector<std::pair<Side, std::string>>;
using WireLines = std::vector<std::string>;

inline std::pair<Side, std::string> opener(std::string bytes) {
  return {Side::opener, std::move(bytes)};
}
inline std::pair<Side, std::string> acceptor(std::string bytes) {
  return {Side::acceptor, std::move(bytes)};
}

inline std::string wire_hex(std::string_view hex) {
  std::string bytes;
  for (; !hex.empty(); hex.remove_prefix(2)) {
    bytes += static_cast<char>(std::stoi(std::string(hex.substr(0, 2)), nullptr, 16));
  }
  return bytes;
}

// Returns a line such as "Vote 2 reply {Term:1}" for each message.
inline WireLines lines_in_pieces(const WireWrites& writes, std::size_t piece,
                                 std::optional<FrameHeader> header = {}) {
  Conversation conversation(nullptr, header);
  WireLines lines;
  for (const auto& [side, bytes] : writes) {
    for (std::size_t at = 0; at < bytes.size(); at += piece) {
      for (const auto& m : conversation.read(side, std::string_view(bytes).substr(at, piece))) {
        lines.push_back(m.kind + " " + std::to_string(m.channel) + (m.is_reply ? " reply" : "") +
                        (m.is_failure ? " failed " : " ") +
                        (m.problem.empty() ? fields_text(m.fields, 200) : "problem"));
      }
    }
  }
  return lines;
}

// Also checks that the division into writes makes no difference, and that damage does no harm.
inline WireLines wire_lines(const WireWrites& writes, std::optional<FrameHeader> header = {}) {
  WireLines lines = lines_in_pieces(writes, 1 << 30, header);
  for (const std::size_t piece : {1, 2, 3, 7})
    EXPECT_EQ(lines_in_pieces(writes, piece, header), lines);
  std::mt19937 random(1);
  for (int i = 0; i < 10; ++i) {
    WireWrites damaged = writes;
    std::string& bytes = damaged[random() % damaged.size()].second;
    bytes[random() % bytes.size()] = static_cast<char>(random());
    EXPECT_NO_THROW(lines_in_pieces(damaged, 1 + random() % 64, header));
  }
  return lines;
}

inline std::string http_post(const std::string& path, const std::string& body) {
  return "POST " + path + " HTTP/1.1\r\ncontent-length: " + std::to_string(body.size()) +
         "\r\n\r\n" + body;
}

inline constexpr const char* kChunkedReply =
    "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

}  // namespace faultline::messages
