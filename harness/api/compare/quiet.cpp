#include "harness/api/compare/quiet.hpp"

#include <algorithm>

#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"

namespace faultline::api {
namespace {

// An operator's command may write, and things expire if a clock jumps.
bool may_change_answers(Symbol fault) {
  const FaultKind* const kind = fault_kind_of(fault);
  if (kind == nullptr || kind->name == kSnapshotFault || kind->name == "defragmentation")
    return false;
  return kind->has(FaultKind::is_request) || kind->has(FaultKind::is_own) ||
         kind->name == "clock" || kind->name == kLagNemesis;
}

}  // namespace

void Quiet::see(const Op& event) {
  if (event.is_nemesis()) return see_fault(event);
  if (event.type == OpType::invoke) {
    const std::optional<CallOp> op = CallOp::of(event);
    const Call* const call = op ? api_.find(op->name) : nullptr;
    if (call == nullptr || call->is_read) return;
    open_[event.process] = event.time;
  } else {
    const auto write = open_.extract(event.process);
    if (!write) return;
    if (event.type == OpType::ok) succeeded_ = std::max(succeeded_, write.mapped());
    if (event.type == OpType::info) doubted_ = event.time;
    has_late_writes_ |= event.type == OpType::info;
  }
  ++changes_;
  changed_ = event.time;
}

void Quiet::see_fault(const Op& event) {
  if (!is_fault_or_cure(event.f)) return;
  faults_.push_back(event);
  if (is_about_holds(event.f)) holds_threads_ = event.f != kStopHolds;
  if (!may_change_answers(event.f)) return;
  ++changes_;
  changed_ = event.time;
  has_late_writes_ |= !event.error.empty();
}

Time Quiet::reconnected(Time now) const {
  if (faults_.empty()) return 0;
  return std::max(faults_.back().time,
                  end_of_back_off(fault_periods(faults_), now, tcp_backs_off_));
}

Time Quiet::begin(Time ready) const {
  const Time calm = std::max(changed_, ready);
  if (!has_late_writes_) return calm + api_.settle;
  return std::max(calm, reconnected(ready)) + kLateWrite + api_.settle;
}

}  // namespace faultline::api
