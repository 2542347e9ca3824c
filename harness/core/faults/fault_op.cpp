#include "harness/core/faults/fault_op.hpp"

#include <sstream>

#include "harness/core/node_numbering.hpp"

namespace faultline {
namespace {

bool is_on_disk(const Strike& strike) {
  return is_on_file(call_of(strike.point).value_or(PointCall::send));
}

Harm harm_of(const Strike& strike) {
  switch (strike.fault.effect) {
    case Effect::kill:
    case Effect::power: return Harm::down;
    case Effect::pause: return Harm::paused;
    case Effect::isolate: return Harm::isolated;
    case Effect::delay: return is_on_disk(strike) ? Harm::slow : Harm::other;
    default: return Harm::other;
  }
}

// Takes the nodes from the first part that names any, as "n1 n2" or "n1=full" does.
void read_part(const std::string& text, FaultOp& fault) {
  fault.links.merge(links_of(text));
  if (!fault.nodes.empty() || !fault.links.empty()) return;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const std::size_t equals = word.find('=');
    const std::optional<NodeId> node = node_named(word.substr(0, equals));
    if (!node) continue;
    fault.nodes.insert(*node);
    if (equals != std::string::npos) fault.settings.emplace(*node, word.substr(equals + 1));
  }
}

void read_changes(const Value::List& parts, FaultOp& fault) {
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
    if (!parts[i].is_text() || !parts[i + 1].is_text()) continue;
    if (const auto node = node_named(parts[i + 1].text()))
      fault.changes.push_back({parts[i].text(), *node});
  }
}

void read_message_rules(const Value::List& parts, FaultOp& fault) {
  for (const Value& part : parts) {
    const auto rule = MessageRule::parse(part.is_text() ? part.text() : "");
    if (rule && !rule->links.empty()) fault.rules.push_back(*rule);
  }
}

}  // namespace

std::optional<FaultOp> FaultOp::of(const Op& op) {
  const FaultKind* const kind = fault_kind_of(op.f);
  if (kind == nullptr) return std::nullopt;
  FaultOp fault{.kind = kind,
                .function = kind->function(op.f),
                .strike = Strike::of(op),
                .has_error = !op.error.empty()};
  if (fault.strike) {
    fault.named = fault.nodes = nodes_of(fault.strike->node);
    fault.leaves = harm_of(*fault.strike);
    return fault;
  }
  Value::List parts = op.value.items();
  const bool has_via = kind->name == kMembershipNemesis && take_via(parts);
  for (const Value& part : parts) {
    if (part.is_text()) read_part(part.text(), fault);
  }
  // "n1=n2" does not heal n2, and a change does nothing to the node through which it is sent.
  fault.named = op.f == kRecover || has_via ? fault.nodes : nodes_named(op);
  fault.leaves = fault.function->leaves;
  if (kind->name == kMembershipNemesis) read_changes(parts, fault);
  if (op.f == kStartPacket && !parts.empty()) fault.packet_fault = parts.front();
  if (op.f == kStartMessages) read_message_rules(parts, fault);
  fault.holds_still = op.f == kLag && !parts.empty() && parts.front() == Value(kPauseNodes.name());
  return fault;
}

std::string_view FaultOp::amounts_to() const {
  if (!strike) return kind->name;
  switch (leaves) {
    case Harm::down: return kKillNemesis;
    case Harm::paused: return kPauseNemesis;
    case Harm::isolated: return fault_kind_of(kStartPartition)->name;
    default: return fault_kind_of(is_on_disk(*strike) ? kFailDisk : kStartPacket)->name;
  }
}

std::optional<Value> take_via(Value::List& parts) {
  if (parts.size() < 2 || parts[parts.size() - 2] != Value("via") || !parts.back().is_text())
    return std::nullopt;
  const Value via = parts.back();
  parts.resize(parts.size() - 2);
  return via;
}

Op partition_with(const LinkSet& links, const NodeSet& isolated) {
  if (links.empty()) return invocation(kStopPartition);
  const std::string shape = isolated.empty() ? "links" : "isolate " + names_of(isolated);
  return invocation(kStartPartition, Value::List{shape, names_of(links)});
}

Op packets_with(const Value& fault, const LinkSet& links) {
  if (links.empty()) return invocation(kStopPacket);
  return invocation(kStartPacket, Value::List{fault, "links", names_of(links)});
}

Op messages_with(const std::vector<MessageRule>& rules) {
  if (rules.empty()) return invocation(kStopMessages);
  Value::List texts;
  for (const MessageRule& rule : rules) texts.emplace_back(rule.text());
  return invocation(kStartMessages, std::move(texts));
}

}  // namespace faultline
