// FaultOp: says what one operation of a fault or a cure does. Histories and schedules have it as
// text. A plain value.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/protocol/message_filter.hpp"

namespace faultline {

struct FaultOp {
  struct MemberChange {
    std::string what;  // "remove", "add-voter", "add-learner" or "lead"
    NodeId node = 0;
  };

  const FaultKind* kind = nullptr;
  const FaultFunction* function = nullptr;
  NodeSet nodes = {};  // It is about these. Those of a partition were isolated by name.
  NodeSet named = {};  // These are all nodes in its value, also the ends of links.
  LinkSet links = {};
  std::map<NodeId, std::string> settings = {};  // as in "n1=full"
  std::vector<MemberChange> changes = {};
  std::vector<MessageRule> rules = {};  // Those without links are left out.

  Value packet_fault = {};            // as in "delay 50ms"
  std::optional<Strike> strike = {};  // It has hit this point.
  Harm leaves = Harm::other;
  bool holds_still = false;  // A node that lags is paused, too.
  bool has_error = false;

  // Takes an invocation or a completion. Returns nullopt if no kind of fault has its function.
  static std::optional<FaultOp> of(const Op& op);

  bool is_strike() const { return function == &kind->strike; }
  bool is_cure() const { return function == &kind->cure; }
  bool ends_programs() const {
    return function->has(FaultFunction::restarts) || leaves == Harm::down;
  }
  // Returns the name of its nemesis, or for a strike at a point that of the one that does the same.
  std::string_view amounts_to() const;
};

// These make the operations that leave exactly these links broken, so without links they heal. A
// partition names its isolated nodes, which the links do not show: the last of three nodes is alone
// as well if the other two are.
Op partition_with(const LinkSet& links, const NodeSet& isolated);
Op packets_with(const Value& fault, const LinkSet& links);
// Returns the operation that puts exactly these rules in force, so without rules it heals.
Op messages_with(const std::vector<MessageRule>& rules);

// Takes the pair "via" and its node off the end of a change of the members, and returns the node.
std::optional<Value> take_via(Value::List& parts);

}  // namespace faultline
