#include "nemeses/message.hpp"

#include <algorithm>
#include <stdexcept>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/protocol/message_power.hpp"

namespace faultline {
namespace {

class MessageNemesis final : public Nemesis {
 public:
  MessageNemesis(MessagePower& power, NodeId nodes) : power_(power), nodes_(nodes) {}

  std::vector<Symbol> functions() const override { return {kStartMessages, kStopMessages}; }

  std::optional<Op> propose(Rng& /*rng*/) const override { return std::nullopt; }

  std::string objection(const Op& op) const override {
    if (op.f == kStopMessages) return {};
    if (op.value.is_nothing() || op.value.items().empty())
      return R"(expected a list of rules, as in ["hold vote n1>n2"])";
    for (const Value& item : op.value.items()) {
      const auto rule = MessageRule::parse(item.is_text() ? item.text() : item.to_string());
      if (!rule) return rule.error().message;
      for (const auto& [from, to] : rule->links) {
        if (std::max(from, to) >= nodes_)
          return "there is no node " + node_name(std::max(from, to));
      }
    }
    return {};
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    is_active_ = op.f == kStartMessages;
    power_.set_message_rules(FaultOp::of(op)->rules);
    Op done = completion(op, OpType::info);
    // fault_periods() would take a single text for names of nodes, and would not end its period.
    if (is_active_) done.value = Value(op.value.items());
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (!is_active_) return {};
    return {invocation(kStopMessages)};
  }

 private:
  MessagePower& power_;
  const NodeId nodes_;
  bool is_active_ = false;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_message(const NemesisContext& context) {
  auto* const power = dynamic_cast<MessagePower*>(context.environment->powers().processes);
  if (power == nullptr)
    return Error{"message: only the simulator and --env virtual can follow single messages"};
  return std::unique_ptr<Nemesis>(
      std::make_unique<MessageNemesis>(*power, context.environment->size()));
}

}  // namespace faultline
