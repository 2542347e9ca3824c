// Http1Reader: follows the requests and replies of one connection of HTTP/1.0 or 1.1. One thread.
#pragma once

#include "harness/messages/wire/http_body.hpp"

namespace faultline::messages {

class Http1Reader {
 public:
  // Both arguments must outlive this object, and the schema may be null.
  Http1Reader(const ProtoSchema* schema, RpcEnvelopes& envelopes)
      : schema_(schema), envelopes_(envelopes) {}

  // Appends the messages that `bytes` complete, and removes what it has read from `bytes`. It
  // leaves some only if the side has become a tunnel. Returns why the framing is lost, or "".
  std::string read(Side side, std::string_view& bytes, WireMessages& out);
  // Returns whether the side has left HTTP, as it does after CONNECT.
  bool is_tunnel(Side side) const { return directions_[index_of(side)].state == State::tunnel; }
  // See Conversation for these two.
  bool has_leftover(Side side) const;
  std::string unread(Side side) const;

 private:
  enum class State : std::uint8_t { start, headers, body, chunk_size, chunk, trailers, tunnel };
  struct Request {
    std::string method = {};
    std::string target = {};
    std::uint64_t channel = 0;
  };
  struct Head {
    Request request = {};
    std::uint64_t status = 0;
    std::optional<std::uint64_t> length = {};
    bool is_chunked = false;
    HttpBodyHead body = {};
  };
  struct Direction {
    State state = State::start;
    std::string line;
    Head head;
    std::uint64_t remaining = 0;  // The body or the chunk has this many more bytes.
    std::optional<HttpBodyReader> body;
  };

  // Returns false if the line cannot stand here.
  bool take_line(Side side, std::string_view line, WireMessages& out);
  static bool take_start_line(Side side, std::string_view line, Head& head);
  static bool take_header(std::string_view line, Head& head);
  void begin_body(Side side, WireMessages& out);
  static void end_body(Direction& direction, WireMessages& out);

  const ProtoSchema* schema_;
  RpcEnvelopes& envelopes_;
  std::array<Direction, 2> directions_;
  std::deque<Request> unanswered_;
  std::uint64_t requests_ = 0;
};

}  // namespace faultline::messages
