#include "harness/run/last_marks.hpp"

#include "harness/core/protocol/message_power.hpp"
#include "harness/core/protocol/protocol_source.hpp"

namespace faultline {

std::vector<Op> last_marks(const TestPlan& plan, const Parts& parts) {
  std::vector<Op> marks = parts.own_ops.at_end ? parts.own_ops.at_end() : std::vector<Op>();
  for (Op& mark : marks_of_protocol(plan, parts, false)) marks.push_back(std::move(mark));
  return marks;
}

std::vector<Op> marks_of_protocol(const TestPlan& plan, const Parts& parts, bool is_interim) {
  if (plan.nodes < 2) return {};
  const Powers powers = parts.environment->powers();
  auto* const power = plan.protocol ? dynamic_cast<MessagePower*>(powers.processes) : nullptr;
  std::optional<ProtocolReport> report;
  if (auto* const source = dynamic_cast<ProtocolSource*>(powers.network)) {
    report = source->protocol_report();
  } else if (power != nullptr) {
    report = is_interim ? power->interim_report() : power->protocol_report();
  }
  return report ? marks_of(*report) : std::vector<Op>();
}

std::vector<Op> marks_of(const ProtocolReport& report) {
  std::vector<Op> marks;
  for (const RuleBreach& breach : report.breaches)
    marks.push_back(invocation(kBrokenRule, breach.value()));
  marks.push_back(invocation(kMessagesRead, report.tally.value()));
  return marks;
}

}  // namespace faultline
