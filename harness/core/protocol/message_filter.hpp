// The rules by which a run holds back or drops messages between nodes, and the filter that applies
// them. An environment asks the filter about each message that is about to arrive. One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/result.hpp"

namespace faultline {

struct MessageRule {
  bool drops = false;  // Otherwise it holds messages.
  // These are selectors (message_selector.hpp). If there are none, it is about all messages. One
  // such as "!vote" is an exception.
  std::vector<std::string> kinds = {};
  LinkSet links = {};
  std::int64_t count = 0;  // It takes only the first so many messages. With 0 it takes all.

  // Returns "hold vote,vote-reply n1>n2 n3>n2" or "drop all n1>n2 first 2".
  std::string text() const;
  static Result<MessageRule> parse(std::string_view text);
  friend bool operator==(const MessageRule&, const MessageRule&) = default;
};

// Says how many messages have arrived, or were held or dropped, by kind, sender and receiver. A
// message counts under each of its kinds, and under the empty one.
using MessageCounts = std::map<std::tuple<std::string, NodeId, NodeId>, std::int64_t>;

// This message has arrived, or was held or dropped.
struct SeenMessage {
  std::vector<std::string> kinds;  // They are followed by its fields (message_selector.hpp).
  NodeId from = 0;
  NodeId to = 0;
};

class MessageFilter {
 public:
  enum class Action : std::uint8_t { pass, hold, drop };
  // A message may have two kinds: that of the protocol, and its name on the wire. One write to a
  // socket may also have several messages.
  using Kinds = std::span<const std::string>;

  // These rules, and only these, hold from now on. A rule that was there before keeps its count,
  // also if it has fewer kinds or links now.
  void set_rules(std::vector<MessageRule> rules);
  bool has_rules() const { return !rules_.empty(); }

  // Decides about a message that is about to arrive, and counts it. It is asked once for each.
  Action decide(Kinds kinds, NodeId from, NodeId to);
  // Decides again about a message that was held, after the rules have changed. It stays held as
  // long as a rule that holds fits it, whatever that rule's count.
  Action reconsider(Kinds kinds, NodeId from, NodeId to);
  // Returns whether a rule without a count drops such a message. An environment then loses it at
  // once, even if a cut keeps it from arriving.
  bool drops_all(Kinds kinds, NodeId from, NodeId to) const;

  const MessageCounts& counts() const { return counts_; }
  // Returns the next messages about which it has decided, in their order. It begins to keep them
  // with the first call.
  std::vector<SeenMessage> take_messages(std::size_t max = SIZE_MAX);
  bool has_messages() const { return !messages_.empty(); }

 private:
  std::vector<MessageRule> rules_;
  std::vector<std::int64_t> taken_;  // by rule
  MessageCounts counts_;
  bool keeps_messages_ = false;
  std::deque<SeenMessage> messages_;
};

}  // namespace faultline
