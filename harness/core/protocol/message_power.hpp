// The power over single messages between nodes: an environment has it if its ProcessPower is a
// MessagePower, too.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/protocol/message_filter.hpp"
#include "harness/core/protocol/protocol_check.hpp"

namespace faultline {

class MessagePower {
 public:
  virtual ~MessagePower() = default;
  // These rules, and only these, hold from now on, also for the messages that are under way. Held
  // messages that no rule fits any more arrive in their order.
  virtual void set_message_rules(const std::vector<MessageRule>& rules) = 0;
  // Messages are counted only in runs that have the nemesis `message`.
  virtual MessageCounts message_counts() = 0;
  // Returns the messages that were counted since the last call, in their order.
  virtual std::vector<SeenMessage> take_messages() { return {}; }
  // Calls `wake` once, when there is one to take. Returns false if the caller has to poll instead.
  virtual bool wake_at_next_count(const std::function<void()>& /*wake*/) { return false; }
  // Returns who leads according to the messages of a target with a protocol.
  virtual std::optional<Leader> shown_leader() { return std::nullopt; }
  // Returns what the check `protocol` has found so far, or nullopt if the run has no such check.
  virtual std::optional<ProtocolReport> protocol_report() = 0;
  // Does the same cheaply, for a caller that asks often and needs only the breaches.
  virtual std::optional<ProtocolReport> interim_report() { return protocol_report(); }
};

}  // namespace faultline
