#include "harness/run/last_marks.hpp"

#include "harness/core/protocol/message_power.hpp"
#include "harness/core/protocol/protocol_source.hpp"

namespace faultline {

std::vector<Op> last_marks(const TestPlan& plan, const Parts& parts) {
  std::vector<Op> marks = parts.own_ops.at_end ? parts.own_ops.at_end() : std::vector<Op>();
  for (Op& mark : marks_of_protocol(plan, parts)) marks.push_back(std::move(mark));
  return marks;
}

std::vector<Op> marks_of_protocol(const TestPlan& plan, const Parts& parts) {
  std::vector<Op> marks;
  if (plan.nodes < 2) return marks;
  const Powers powers = parts.environment->powers();
  std::optional<ProtocolReport> report;
  if (auto* const source = dynamic_cast<ProtocolSource*>(powers.network)) {
    report = source->protocol_report();
  } else if (auto* const power = dynamic_cast<MessagePower*>(powers.processes);
             power && plan.protocol) {
    report = power->protocol_report();
  }
  if (!report) return marks;
  for (const RuleBreach& breach : report->breaches)
    marks.push_back(invocation(kBrokenRule, breach.value()));
  marks.push_back(invocation(kMessagesRead, report->tally.value()));
  return marks;
}

}  // namespace faultline
