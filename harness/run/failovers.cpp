#include "harness/run/failovers.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/fault_kinds.hpp"

namespace faultline {

Failovers::Failovers(const TestPlan& plan, const std::vector<Symbol>& functions, Time begin)
    : calm_(plan.time_limit / 5),
      patience_(plan.time_limit / 3 * 2),
      end_(begin + plan.time_limit),
      calm_since_(begin) {
  constexpr int kIntervalsOfLongFault = 6;
  const bool is_short = calm_ < kIntervalsOfLongFault * std::max(plan.nemesis_interval, kSecond);
  // A system that never fails over must not spend most of every run without its leader.
  const bool is_left_out = Rng(plan.seed).split("failovers").chance(1, 3);
  if (plan.nodes < 2 || is_short || is_left_out) return;
  for (const Symbol f : functions) {
    if (absence_after(f) == FaultKind::Absence::none) continue;
    const bool takes_links = fault_kind_of(f)->drops_packets;
    faults_.push_back(
        invocation(f, takes_links ? Value(Value::List{"leader", 0}) : Value("leader")));
  }
}

void Failovers::see_leader(Leader leader, Time now) {
  leader.term.reset();
  if (std::exchange(leader_, leader).value_or(leader) == leader) return;
  calm_since_ = now;
  is_striking_ = false;  // Injecting the fault may take longer than the failover.
  if (struck_) needed_ = now - *std::exchange(struck_, std::nullopt);
}

void Failovers::see(const Op& op) {
  if (op.type == OpType::invoke) {
    if (struck_) needed_ = op.time - *std::exchange(struck_, std::nullopt);
    is_striking_ = is_due(op.time) && std::ranges::any_of(faults_, [&op](const Op& fault) {
                     return fault.f == op.f && fault.value == op.value;
                   });
  } else if (std::exchange(is_striking_, false)) {
    // If no leader could be hit just now, other faults have a short turn before the next attempt.
    calm_since_ = op.error.empty() ? op.time : op.time - calm_ / 4 * 3;
    if (op.error.empty()) struck_ = op.time;
  }
}

bool Failovers::is_due(Time now) const {
  if (faults_.empty() || !leader_ || struck_) return false;
  return now >= calm_since_ + calm_ && now + std::max(needed_, calm_) < end_;
}

}  // namespace faultline
