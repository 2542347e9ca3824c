// The power over single messages between nodes: an environment has it if its ProcessPower is a
// MessagePower, too.
#pragma once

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
  // Returns what the check `protocol` has found so far, or nullopt if the run has no such check.
  virtual std::optional<ProtocolReport> protocol_report() = 0;
};

}  // namespace faultline
