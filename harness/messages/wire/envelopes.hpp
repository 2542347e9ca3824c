// RpcEnvelopes: turns the values of one connection into messages. It removes what a library for
// remote calls has put around them, and finds their kinds. One thread.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>

#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {

class RpcEnvelopes {
 public:
  // Takes the next value of a plain stream, and appends the messages that it completes.
  void add(Side side, WireFormat format, WireMessage value, WireMessages& out);

  // Removes the envelope of JSON-RPC. Returns false and changes nothing if there is none.
  bool open_json_rpc(Side side, WireMessage& message);
  // Returns a message for each item in a batch of JSON-RPC, which it takes out of `batch`. Returns
  // none and changes nothing if that is another value.
  WireMessages open_json_rpc_batch(Side side, WireMessage& batch);

 private:
  bool open_msgpack_rpc(Side side, WireMessage& message);
  void set_call(Side side, std::string_view method, Json params, WireMessage& message);
  void set_reply(Side side, bool is_failure, Json result, WireMessage& message);
  void hold_scalar(Side side, const Json& scalar);

  struct Direction {
    std::optional<WireMessage> header;  // The body of Go's net/rpc comes next.
    std::optional<WireMessage> prefix;  // The map of hashicorp/raft comes next.
    std::map<std::uint64_t, std::string> kinds_of_calls;
  };
  std::array<Direction, 2> directions_;
  std::deque<std::string> unanswered_kinds_;  // hashicorp/raft answers in order.
};

// Returns the kind that a field such as "type" names, or an empty text.
std::string kind_in_type_field(const Json& fields);
// Returns that kind, or else the name of an object that is the only field, or an empty text.
std::string kind_of_fields(const Json& fields);

}  // namespace faultline::messages
