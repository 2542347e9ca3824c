// Http1Reader: follows the requests and replies of one connection of HTTP/1.0 or 1.1. One thread.
// Boost.Beast parses them.
#pragma once

#include "harness/messages/wire/http_body.hpp"

namespace faultline::messages {

class Http1Reader {
 public:
  // Both arguments must outlive this object, and the schema may be null.
  Http1Reader(const ProtoSchema* schema, RpcEnvelopes& envelopes);
  ~Http1Reader();

  // Appends the messages that `bytes` complete, and removes what it has read from `bytes`. It
  // leaves some only if the side has become a tunnel. Returns why the framing is lost, or "".
  std::string read(Side side, std::string_view& bytes, WireMessages& out);
  // Returns whether the side has left HTTP, as it does after CONNECT.
  bool is_tunnel(Side side) const { return directions_[index_of(side)].is_tunnel; }
  // See Conversation for these two.
  bool has_leftover(Side side) const;
  std::string unread(Side side) const;

 private:
  template <bool kIsRequest>
  class Parser;
  struct Parsers;
  struct Request {
    std::string method = {};
    std::string target = {};
    std::uint64_t channel = 0;
  };
  struct Head {
    Request request = {};
    int status = 0;
    HttpBodyHead body = {};
  };
  struct Direction {
    std::string lines;  // The parser has not used these yet. They are never part of a body.
    bool is_in_head = false;
    bool is_tunnel = false;
    std::optional<HttpBodyReader> body;
  };

  template <bool kIsRequest>
  std::string read_with(std::optional<Parser<kIsRequest>>& parser, std::string_view& bytes,
                        WireMessages& out);
  void begin_body(Side side, Head head, WireMessages& out);

  const ProtoSchema* schema_;
  RpcEnvelopes& envelopes_;
  std::unique_ptr<Parsers> parsers_;
  std::array<Direction, 2> directions_;
  std::deque<Request> unanswered_;
  std::uint64_t requests_ = 0;
};

}  // namespace faultline::messages
