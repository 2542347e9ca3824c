// Transcript: keeps what the nodes of a run have written to each other, so that it can be read
// again with another mapping. It decodes nothing until then. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/messages/group_checks.hpp"
#include "harness/messages/protocol_reader.hpp"

namespace faultline::messages {

// One message, as one mapping reads it.
struct Seen : ProtocolReader::Reading {
  const WireMessage* wire = nullptr;
  std::uint64_t connection = 0;  // It is 0 for a datagram.
  Side side = Side::opener;
  // A reply has its request here, or else the latest that it may answer. Any other message has the
  // request to which it is the first message back. It may be null.
  const Seen* cause = nullptr;
  bool has_sole_cause = false;  // No other request was open.

  const ReadMessage* operator->() const { return message.get(); }
};

// All that one mapping makes of a transcript.
struct Replay {
  struct Step {
    Seen* seen;
    bool is_arrival;
  };

  std::deque<Seen> seen;
  std::vector<Step> steps;  // in the order of the run
  ProtocolReader::KindsSeen kinds;
  ProtocolReport report;
};

class Transcript {
 public:
  static constexpr std::size_t kMaxBytes = std::size_t{64} << 20;  // Each write adds some overhead.

  struct Write {
    std::uint64_t connection = 0;
    Side side = Side::opener;
    NodeId from = 0;
    NodeId to = 0;
    Time at = 0;
    std::string bytes = {};
    std::vector<WireMessage> messages = {};  // The bytes become these, unless there are no bytes.
  };

  // Returns the number of the write.
  std::size_t add(Write write);
  // These note events, in their order.
  void note_sent(std::size_t write, Time now);
  void note_arrived(std::size_t write);
  void note_start(NodeId node);
  void give_up(const std::string& problem, Time now);

  // Returns the time of the first write for which there was no room, or kNever.
  Time full_since() const { return full_since_; }
  // All mappings must decode bytes in the same way. The result refers to this object.
  Replay replay(const Mapping& mapping, const MakeCheck& make_check);

 private:
  struct Event {
    enum class Kind : std::uint8_t { read, sent, arrived, start } kind;
    std::size_t subject;  // a write or a node
    Time at = 0;
  };

  void note(Event event);
  void decode(const Mapping& mapping);

  std::deque<Write> writes_;
  std::vector<Event> events_;
  std::vector<std::pair<std::string, Time>> problems_;
  std::size_t bytes_ = 0;
  Time full_since_ = kNever;
  std::size_t decoded_ = 0;  // of the writes
  std::map<std::uint64_t, Conversation> conversations_;
};

}  // namespace faultline::messages
