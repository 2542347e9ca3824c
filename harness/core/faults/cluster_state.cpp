#include "harness/core/faults/cluster_state.hpp"

#include <algorithm>
#include <iterator>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"

namespace faultline {

NodeSet without(NodeSet nodes, const NodeSet& others) {
  for (const NodeId other : others) nodes.erase(other);
  return nodes;
}

void ClusterState::see(const Op& done) {
  if (is_mark(done.f)) return see_mark(done);
  const std::optional<FaultOp> fault = is_fault_or_cure(done) ? FaultOp::of(done) : std::nullopt;
  if (fault) see_fault(*fault);
}

void ClusterState::see_mark(const Op& mark) {
  if (const std::optional<DeathMark> death = DeathMark::of(mark)) {
    for (const NodeId node : nodes_of(death->node)) {
      heal({}, {node});
      harms_.push_back({node, Harm::down, {}});
    }
  } else if (mark.f == f::kRestarted) {
    for (const NodeId node : nodes_named(mark)) heal({}, {node});
  } else if (mark.f == f::kHealed) {
    std::erase_if(harms_, [](const NodeHarm& harm) { return !harm.cure.empty(); });
    links_.clear();
    message_rules_.clear();
    outsiders_.clear();
  }
}

void ClusterState::see_fault(const FaultOp& fault) {
  const FaultKind& kind = *fault.kind;
  const Symbol cure = kind.cure.f;
  has_latest_started_ = fault.function->f == kRestartNodes;
  if (cure == kStopPartition) return see_cut(fault);
  if (!fault.named.empty()) latest_ = fault.named;
  const bool starts = fault.function->has(FaultFunction::restarts) ||
                      (fault.is_cure() && kind.has(FaultKind::starts_nodes));
  for (NodeHarm& harm : harms_) {
    if (!fault.nodes.contains(harm.node)) continue;
    // The end of a program ends its pause. A schedule may start a node with another kind's cure.
    const bool is_started =
        fault.is_cure() && kind.strike.leaves == Harm::down && harm.cure != cure;
    if (fault.ends_programs()) harm.holds_still = false;
    if (harm.kind == Harm::paused ? fault.ends_programs() : harm.kind == Harm::down && is_started)
      harm.kind = Harm::other;
  }
  if (starts && !fault.nodes.empty()) heal({}, fault.nodes);
  if (fault.is_cure() || kind.has(FaultKind::replaces)) {
    heal(cure, kind.has(FaultKind::heals_by_node) ? fault.named : NodeSet());
    links_.erase(kind.name);
  }
  if (kind.name == kMembershipNemesis) return see_change(fault);
  if (cure == kStopMessages) message_rules_ = fault.rules;
  if (!fault.is_strike()) return;
  if (!fault.links.empty()) links_[kind.name] = fault.links;
  if (cure == kStopPacket) packet_fault_ = fault.packet_fault;
  for (const NodeId node : fault.named)
    harms_.push_back({node, fault.leaves, cure, fault.holds_still});
}

// Ends the harms with this cure at these nodes, or at all nodes if none is given. An empty cure
// stands for a program that has ended by itself.
void ClusterState::heal(Symbol cure, const NodeSet& nodes) {
  std::erase_if(harms_, [&](const NodeHarm& harm) {
    const bool ends = harm.cure == cure && (nodes.empty() || nodes.contains(harm.node));
    has_latest_started_ |= ends && harm.kind == Harm::down;
    return ends;
  });
}

void ClusterState::see_change(const FaultOp& change) {
  if (change.is_cure()) return outsiders_.clear();
  if (change.named.size() != 1) return outsiders_.insert(change.named.begin(), change.named.end());
  if (change.changes.empty() || change.changes.front().what == "lead") return;
  const auto& [what, node] = change.changes.front();
  heal(kRestoreMembers, {node});
  // A node whose removal was not confirmed may still vote and lead.
  const bool is_certain = !change.has_error && change.function->f != kBeginChange;
  if (what == "add-voter") {
    if (is_certain) outsiders_.erase(node);
    return;
  }
  outsiders_.insert(node);
  if (is_certain) harms_.push_back({node, Harm::removed, kRestoreMembers});
}

void ClusterState::see_cut(const FaultOp& partition) {
  LinkSet changed_links;
  std::ranges::set_symmetric_difference(cut(), partition.links,
                                        std::inserter(changed_links, changed_links.end()));
  links_[partition.kind->name] = partition.links;
  latest_.clear();
  for (const auto& [from, to] : changed_links) latest_.insert({from, to});
  latest_.erase(kClients);
  NodeSet changed;
  for (const NodeId node : all_) {
    const bool is_alone = partition.nodes.contains(node);
    const auto is_its = [node](const NodeHarm& harm) {
      return harm.node == node && harm.cure == kStopPartition;
    };
    if (is_alone == std::ranges::any_of(harms_, is_its)) continue;
    changed.insert(node);
    std::erase_if(harms_, is_its);
    if (is_alone) harms_.push_back({node, Harm::isolated, kStopPartition});
  }
  if (!changed.empty()) latest_ = changed;
}

const LinkSet& ClusterState::links(const FaultKind& kind) const {
  static const LinkSet kNoLinks;
  const auto found = links_.find(kind.name);
  return found == links_.end() ? kNoLinks : found->second;
}

NodeSet ClusterState::with(Harm kind) const {
  NodeSet nodes;
  for (const NodeHarm& harm : harms_) {
    if (harm.kind == kind) nodes.insert(harm.node);
  }
  return nodes;
}

NodeSet ClusterState::running() const {
  using enum Harm;
  return without(without(without(all_, with(down)), with(paused)), with(removed));
}

NodeSet ClusterState::in_majority() const {
  const NodeSet nodes = without(running(), with(Harm::isolated));
  const auto voters = std::ssize(without(all_, with(Harm::removed)));
  LinkSet broken = cut();
  for (const MessageRule& rule : message_rules_) {
    if (rule.kinds.empty() && rule.count == 0) broken.insert(rule.links.begin(), rule.links.end());
  }
  NodeSet result;
  for (const NodeId node : nodes) {
    const auto reached = std::ranges::count_if(nodes, [&](NodeId other) {
      return !broken.contains({node, other}) && !broken.contains({other, node});
    });
    if (2 * reached > voters) result.insert(node);
  }
  return result;
}

NodeSet ClusterState::up() const {
  if (NodeSet majority = in_majority(); !majority.empty()) return majority;
  const NodeSet connected = without(running(), with(Harm::isolated));
  return connected.empty() ? running() : connected;
}

}  // namespace faultline
