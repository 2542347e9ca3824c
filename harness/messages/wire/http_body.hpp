// HttpBodyReader: turns the body of one request or reply into messages, for both versions of HTTP.
// One thread. The schema and the envelopes must outlive it.
#pragma once

#include "harness/messages/wire/envelopes.hpp"
#include "harness/messages/wire/value_stream.hpp"

namespace faultline::messages {

// This says what ends a body: its declared length, a mark such as the last chunk, or the end of the
// connection.
enum class HttpBodyEnd : std::uint8_t { length, mark, close };

struct HttpBodyHead {
  std::string target = {};  // It is the path and the query of the request, also for a reply.
  std::uint64_t channel = 0;
  bool is_reply = false;
  bool is_failure = false;
  std::string content_type = {};
  std::string content_encoding = {};
  HttpBodyEnd end = HttpBodyEnd::mark;
};

class HttpBodyReader {
 public:
  HttpBodyReader(HttpBodyHead head, const ProtoSchema* schema, RpcEnvelopes& envelopes);

  // Appends a message for each value that the bytes complete.
  void read(std::string_view bytes, WireMessages& out);
  // Ends the body. Every body gives at least one message, except an idle stream of etcd.
  void finish(WireMessages& out);

  // These are for a body that has not ended; see Conversation.
  bool has_leftover() const;
  std::string unread() const;

 private:
  void emit(WireMessage message, WireMessages& out);
  void append(WireMessage message, WireMessages& out) const;
  WireMessage whole_body() const;

  HttpBodyHead head_;
  std::string kind_;
  const ProtoSchema* schema_;
  RpcEnvelopes* envelopes_;
  ValueStream values_;
  WaitingWrites waiting_;
  std::string unread_;  // It holds what came after `values_` had found no format, or a failure.
  bool is_done_ = false;
};

}  // namespace faultline::messages
