// Situations: notes which of the situations a cluster has been in that its protocol is meant to
// handle. A run says nothing about the code for a situation that never came up. One thread.
#pragma once

#include <bitset>
#include <cstdint>
#include <map>
#include <vector>

#include "harness/core/protocol/protocol_check.hpp"

namespace faultline::protocols {

class Situations {
 public:
  Situations(Protocol protocol, int nodes);

  // These are called as those of a ProtocolCheck are, but only for the first copy that arrives.
  void see_sent(const SentMessage& message);
  void see_arrived(const SentMessage& message);
  void see_start(NodeId node);

  // Returns each situation of the protocol by its name, and whether it was reached.
  std::map<std::string, bool> all() const;

 private:
  static constexpr std::int64_t kUnknown = ProtocolMessage::kUnknown;
  enum Situation : std::uint8_t {
    split_vote,
    refused_vote,
    vote_after_restart,
    vote_for_old_term,
    second_vote,
    vote_for_shorter_log,
    vote_for_older_log,
    deposed_leader,
    late_request,
    late_reply,
    overtaken_request,
    refused_entries,
    inherited_entries,
    truncated_log,
    snapshot,
    snapshot_over_conflict,
    outdated_snapshot,
    count
  };
  // This is what the messages have shown of one node.
  struct Node {
    std::int64_t term = kUnknown;        // the highest that it has sent
    std::int64_t voted = kUnknown;       // It has voted in this term,
    NodeId favourite = 0;                // for this node, which may be itself,
    bool has_restarted = false;          // and has restarted since then.
    ProtocolMessage::Entry last = {};    // Its log had this entry when it last showed one.
    std::vector<std::uint64_t> arrived;  // by sender: the latest order of sending that has arrived
  };

  static void see_vote(Node& voter, std::int64_t term, NodeId favourite);
  void see_candidate_arrived(const SentMessage& message, const Node& to);
  void see_entries_arrived(const SentMessage& message, const Node& to);

  const Protocol protocol_;
  std::vector<Node> nodes_;
  std::int64_t latest_led_ = kUnknown;         // the highest term in which a node has led
  std::map<std::int64_t, NodeId> candidates_;  // the first one of each term
  std::bitset<count> reached_;
};

}  // namespace faultline::protocols
