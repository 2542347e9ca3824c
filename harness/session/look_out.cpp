#include "harness/session/look_out.hpp"

#include <utility>

#include "harness/core/point.hpp"
#include "harness/run/last_marks.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline {

LookOut::LookOut(const TestPlan& plan, const Parts& parts)
    : plan_(plan),
      parts_(parts),
      monitor_(plan.fail_fast ? parts.workload->monitor() : nullptr),
      in_virtual_time_(plan.is_in_virtual_time()) {
  if (monitor_ && !in_virtual_time_) monitor_->start();
}

void LookOut::see(const Op& op) {
  constexpr Duration kInterval = kSecond;
  if (monitor_) monitor_->see(op);
  const bool follows_rules = plan_.lean && plan_.protocol && plan_.fail_fast;
  if (follows_rules && op.is_nemesis()) {
    nemesis_ops_.push_back(op);
    has_struck_ = has_struck_ || Strike::of(op);
  }
  if (!in_virtual_time_ || op.time < settled_ + kInterval) return;
  settled_ = op.time;
  if (monitor_) monitor_->settle();
  // A scenario that a person wrote goes on, since its later steps may show the harm.
  if (follows_rules && (plan_.scenario.empty() || plan_.walk > 0 || has_struck_))
    look_at_rules(op.time);
}

Symbol LookOut::should_stop() const {
  return is_rule_broken_ || (monitor_ && monitor_->violated()) ? kViolation : Symbol();
}

// It judges the run as if it ended now.
void LookOut::look_at_rules(Time now) {
  std::vector<Op> marks = marks_of_protocol(plan_, parts_);
  if (marks.size() <= judged_marks_ || is_rule_broken_) return;
  judged_marks_ = marks.size();
  History history = nemesis_ops_;
  if (!history.empty() && history.back().type == OpType::invoke) history.pop_back();
  for (Op& mark : marks) {
    mark.time = now;
    mark.process = kNemesis;
    history.insert(history.end(), {mark, completion(mark, OpType::info)});
  }
  const CheckedRun run{plan_, history};
  const std::optional<Report> report = check_protocol(run, Excuses(run));
  is_rule_broken_ = report && report->verdict == Verdict::invalid;
}

}  // namespace faultline
