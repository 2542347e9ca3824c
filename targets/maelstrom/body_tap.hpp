// BodyTap: gives the bodies of the messages between nodes to the check of Raft or Paxos. One
// thread.
#pragma once

#include <optional>

#include "harness/messages/message_tap.hpp"
#include "targets/maelstrom/message.hpp"

namespace faultline::maelstrom {

// The tap writes a reply's `in_reply_to` into this field, so a mapping that has it as the `id`
// pairs replies with their requests.
inline constexpr const char* kPairingField = "msg_id";

class BodyTap {
 public:
  explicit BodyTap(messages::MessageTap::Setup setup) : tap_(std::move(setup), nullptr) {}

  // Returns what note_arrived() takes. It may be null.
  messages::WritePtr note_sent(NodeId from, NodeId to, Json body, Time now);
  void note_arrived(const messages::WritePtr& write) { tap_.note_arrived(write); }
  void note_start(NodeId node) { tap_.note_start(node); }
  std::optional<ProtocolReport> report() { return tap_.report(); }

 private:
  messages::MessageTap tap_;
  bool pairs_replies_ = true;
};

}  // namespace faultline::maelstrom
