// ReplyPairs: pairs replies with their requests, where that is certain. A reply without its request
// says less, but a wrong request would raise false alarms. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "harness/messages/message_kinds.hpp"

namespace faultline::messages {

// A message of a real program.
struct ReadMessage : SentMessage {
  std::string group = {};  // It is empty unless the mapping names a field for it.
};
using ReadPtr = std::shared_ptr<ReadMessage>;

// An id may be used again, as on a new connection. Then nobody knows what a reply answers.
struct RequestWithId {
  ReadPtr request = {};
  int unanswered = 0;
};
using RequestsById = std::map<std::tuple<NodeId, NodeId, std::string>, RequestWithId>;

// This has the requests on one connection that have no reply yet.
struct OpenRequests {
  struct Channel {
    std::deque<ReadPtr> requests = {};
    std::size_t unanswered = 0;  // If these are fewer, nobody knows which ones are left.
  };
  std::map<std::pair<std::uint64_t, NodeId>, Channel> channels = {};  // by number and sender
  RequestsById by_id = {};    // These are for the replies that the transport marks.
  bool has_protocol = false;  // It has carried a message of the protocol.
  bool has_snapshot = false;  // The bytes of a snapshot may follow its request.
};

class ReplyPairs {
 public:
  explicit ReplyPairs(const Mapping& mapping);  // The mapping must outlive this.

  // `open` belongs to the connection.
  void note_request(const WireMessage& wire, FieldFinder& finder, const ReadPtr& request,
                    OpenRequests& open);
  // Returns null unless the request is certain.
  ReadPtr request_for(const WireMessage& wire, const KindGuess& guess, FieldFinder& finder,
                      const SentMessage& reply, OpenRequests& open);
  // Returns the oldest append that this refusal may answer, or null. A later one could invent a
  // breach.
  ReadPtr refused_request(const ReadMessage& reply, std::int64_t previous);

 private:
  const Mapping& mapping_;
  const bool keeps_appends_;
  RequestsById by_id_;
  std::map<std::tuple<NodeId, NodeId, std::string>, std::deque<ReadPtr>> appends_;  // with a group
};

}  // namespace faultline::messages
