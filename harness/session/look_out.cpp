#include "harness/session/look_out.hpp"

#include <utility>

#include "harness/core/node_marks.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/run/last_marks.hpp"
#include "harness/session/run_check.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline {
namespace {

// The later steps of a scenario are there to show the harm of a broken rule or a crash. A random
// run with a limit belongs to a search, which has better uses for its time.
bool is_short_of_time(const TestPlan& plan) {
  return plan.fail_fast && plan.syscall_limit > 0 && (plan.is_walk() || !plan.has_steps());
}

}  // namespace

LookOut::LookOut(const TestPlan& plan, const Parts& parts, const RunDirectory* run)
    : plan_(plan),
      parts_(parts),
      monitor_(plan.fail_fast ? parts.workload->monitor() : nullptr),
      in_virtual_time_(plan.is_in_virtual_time()),
      follows_rules_(plan.lean && plan.protocol &&
                     ((plan.fail_fast && plays_walk(plan)) || is_short_of_time(plan))),
      logs_(is_short_of_time(plan) ? run : nullptr) {
  if (monitor_ && !in_virtual_time_) monitor_->start();
}

void LookOut::see(const Op& op) {
  constexpr Duration kInterval = kSecond;
  if (monitor_) monitor_->see(op);
  if ((follows_rules_ || logs_ != nullptr) && op.is_nemesis()) nemesis_ops_.push_back(op);
  if (logs_ != nullptr && !has_failed_ && DeathMark::of(op))
    has_failed_ = has_crashed(plan_, nemesis_ops_, *logs_);
  if (follows_rules_ && !has_failed_ && op.time >= looked_ + kInterval) look_at_rules(op.time);
  if (!monitor_ || !in_virtual_time_ || op.time < settled_ + kInterval) return;
  settled_ = op.time;
  monitor_->settle();
}

Symbol LookOut::should_stop() const {
  return has_failed_ || (monitor_ && monitor_->violated()) ? kViolation : Symbol();
}

// It judges the run as if it ended now. A fault that is under way may still excuse a broken rule.
void LookOut::look_at_rules(Time now) {
  if (!nemesis_ops_.empty() && nemesis_ops_.back().type == OpType::invoke) return;
  looked_ = now;
  std::vector<Op> marks = marks_of_protocol(plan_, parts_);
  if (marks.size() <= judged_marks_) return;
  judged_marks_ = marks.size();
  const std::optional<Report> report = judge_marks(plan_, nemesis_ops_, std::move(marks), now);
  has_failed_ = report && report->verdict == Verdict::invalid;
}

std::optional<Report> judge_marks(const TestPlan& plan, History faults, std::vector<Op> marks,
                                  Time now) {
  for (Op& mark : marks) {
    mark.time = now;
    mark.process = kNemesis;
    faults.insert(faults.end(), {mark, completion(mark, OpType::info)});
  }
  const CheckedRun run{plan, faults};
  return check_protocol(run, Excuses(run));
}

}  // namespace faultline
