// ClusterState: says which nodes are down, paused, cut off or removed, and which one leads. It
// learns that from a history alone. A plain value.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/core/faults/fault_op.hpp"

namespace faultline {

// A fault that lasts on one node.
struct NodeHarm {
  NodeId node = 0;
  Harm kind = Harm::other;
  Symbol cure;               // It is empty if the node's program has ended by itself.
  bool holds_still = false;  // See FaultOp.
};

class ClusterState {
 public:
  // Only these nodes count for a majority.
  explicit ClusterState(NodeSet nodes) : all_(std::move(nodes)) {}

  // Takes a completion of the nemesis or a mark, and ignores what did nothing. Only a reader that
  // passes on the marks learns of programs that end by themselves.
  void see(const Op& done);
  void see_leader(const Leader& leader) { leader_ = leader; }
  void see_event(NodeId node) { latest_ = {node}; }

  const NodeSet& all() const { return all_; }
  NodeSet with(Harm kind) const;
  NodeSet running() const;  // These are members, and neither down nor paused.
  NodeSet up() const;       // These run and reach a majority. If none does, they are not isolated.
  bool has_majority() const { return !in_majority().empty(); }
  const std::vector<NodeHarm>& harms() const { return harms_; }  // The earliest comes first.
  const LinkSet& links(const FaultKind& kind) const;  // Faults of that kind have broken these.
  const LinkSet& cut() const { return links(*fault_kind_of(kStartPartition)); }
  const Value& packet_fault() const { return packet_fault_; }  // At most one is in force.
  const std::vector<MessageRule>& message_rules() const { return message_rules_; }
  // Returns false if a change has tried to take the node's vote, and none has given it back.
  bool is_voter(NodeId node) const { return all_.contains(node) && !outsiders_.contains(node); }
  const std::optional<Leader>& leader() const { return leader_; }  // It was the last one seen.
  // The latest fault, heal or event was about these nodes.
  const NodeSet& latest() const { return latest_; }
  bool has_latest_started() const { return has_latest_started_; }

 private:
  void see_mark(const Op& mark);
  void see_fault(const FaultOp& fault);
  void see_cut(const FaultOp& partition);
  void see_change(const FaultOp& change);
  void heal(Symbol cure, const NodeSet& nodes);
  NodeSet in_majority() const;

  NodeSet all_;
  std::vector<NodeHarm> harms_;
  std::map<std::string_view, LinkSet> links_;  // by the name of their nemesis
  Value packet_fault_;
  std::vector<MessageRule> message_rules_;
  NodeSet outsiders_;
  std::optional<Leader> leader_;
  NodeSet latest_;
  bool has_latest_started_ = false;
};

NodeSet without(NodeSet nodes, const NodeSet& others);

}  // namespace faultline
