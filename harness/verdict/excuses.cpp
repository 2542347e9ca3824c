#include "harness/verdict/excuses.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/api_driver.hpp"
#include "harness/core/disk_power.hpp"
#include "harness/core/faults/fault_op.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

// Returns false if the corruption that begins at this position ended without a damaged read.
bool has_damaged_reads(const History& history, std::size_t begin) {
  for (std::size_t i = begin; i < history.size(); ++i) {
    const Op& op = history[i];
    if (!op.is_nemesis() || op.f != kStopCorruption || op.type != OpType::info) continue;
    const Value::List parts = op.value.items();
    return parts.size() != 2 || parts[1] != Value(0);
  }
  return true;
}

// Returns whether a comparison of answers may have paused or killed nodes between these times.
bool has_disturbing_comparison(const History& history, Time from, Time to) {
  Time begin = 0;
  return std::ranges::any_of(history, [&](const Op& op) {
    if (op.f != kCompareAnswers || occasion_of(op) == "nodes" || is_twin_mark(op)) return false;
    if (occasion_of(op) == kErrorsOccasion) return false;
    if (op.type == OpType::invoke) begin = op.time;
    return begin <= to && op.time >= from && op.time > begin;
  });
}

// Returns what the fault sets at the node, such as "full", or an empty text.
std::string setting_of(const Op& done, const std::string& node) {
  const FaultOp fault = FaultOp::of(done).value();
  const auto found = fault.settings.find(node_named(node).value_or(kClients));
  return found == fault.settings.end() ? "" : found->second;
}

}  // namespace

Excuses::Excuses(const CheckedRun& run) : run_(run), faults_(fault_periods(run.history)) {
  for (const Op& op : run.history) {
    const FaultKind* const kind = op.is_nemesis() ? fault_kind_of(op.f) : nullptr;
    if (kind != nullptr && kind->name == kMembershipNemesis) changes_.push_back(&op);
  }
}

const Op& Excuses::done(const FaultPeriod& fault) const {
  return run_.history[fault.completion.value_or(fault.invocation)];
}

bool Excuses::may_give_up(Time from, Time to) const {
  // A node without connections only reads messages, and no fault takes its input away.
  if (!run_.rules.uses_tcp) return false;
  const Time since = from - std::min(from, run_.plan.recovery_bound);
  if (has_disturbing_comparison(run_.history, since, to)) return true;
  return std::ranges::any_of(faults_, [&](const FaultPeriod& fault) {
    if (fault.kind == nullptr || !fault.kind->has(FaultKind::disturbs_nodes)) return false;
    // An upgrade takes one node away for a moment, which is no reason for a majority to give up.
    if (fault.kind->name == kUpgradeNemesis && run_.plan.nodes > 2) return false;
    const bool was_in_force = fault.to >= since || end_of_back_off(fault.to) >= since;
    return fault.from <= to && was_in_force;
  });
}

// A node may only listen, and exit if nobody calls. So any fault during its short life excuses it.
bool Excuses::may_give_up_offline(const std::string& node, Time at) const {
  Time started = 0;
  for (const FaultPeriod& fault : faults_) {
    const bool starts =
        fault.kind != nullptr && fault.kind->has(FaultKind::starts_nodes) && fault.to <= at;
    if (starts && names(fault, node)) started = std::max(started, fault.to);
  }
  return std::ranges::any_of(faults_, [&](const FaultPeriod& fault) {
    // An end is marked when the nemesis's op is over, so a strike at that instant came after it.
    if (fault.kind == nullptr || !fault.kind->has(FaultKind::disturbs_nodes) || fault.from >= at)
      return false;
    if (done(fault).f == kSlowDisk && !names(fault, node)) return false;
    return fault.to >
           (fault.kind->has(FaultKind::heals_fully) ? started : at - run_.plan.recovery_bound);
  });
}

bool Excuses::may_await_other_service(const std::string& node, Time at) const {
  constexpr Duration kFirstSeconds = 5 * kSecond;
  if (std::ranges::count(run_.rules.awaiting_nodes, node) == 0 || !may_give_up(at, at))
    return false;
  const auto is_recent = [at](Time start) { return start <= at && at - start <= kFirstSeconds; };
  const auto starts_it = [&](const FaultPeriod& fault) {
    return fault.kind != nullptr && fault.kind->has(FaultKind::starts_nodes) &&
           is_recent(fault.to) && names(fault, node);
  };
  const auto restarts_it = [&](const Op& op) {
    return op.f == f::kRestarted && is_recent(op.time) && op.value == Value(node);
  };
  return std::ranges::any_of(faults_, starts_it) || std::ranges::any_of(run_.history, restarts_it);
}

bool Excuses::names(const FaultPeriod& fault, const std::string& node) const {
  const auto is_it = [&](NodeId named) { return node_name(named) == node; };
  return std::ranges::any_of(nodes_named(done(fault)), is_it);
}

bool Excuses::had_disk_fault(const std::string& node, Time at, bool counts_slowness) const {
  return std::ranges::any_of(faults_, [&](const FaultPeriod& fault) {
    if (at < fault.from || at - kSecond > fault.to) return false;
    if (const auto op = FaultOp::of(done(fault)); op && op->strike && op->strike->node == node)
      return is_disk_error(op->strike->fault.effect) ||
             (counts_slowness && op->leaves == Harm::slow);
    if (done(fault).f == kSlowDisk) return counts_slowness && names(fault, node);
    if (done(fault).f != kFailDisk) return false;
    const auto how = parse_disk_fault(setting_of(done(fault), node));
    return how && (counts_slowness || how != DiskFault::slow);
  });
}

bool Excuses::had_disk_errors(const std::string& node, Time at) const {
  return had_disk_fault(node, at, false) || has_read_damaged_data(node, at);
}

bool Excuses::had_disk_fault(const std::string& node, Time at) const {
  return had_disk_fault(node, at, true);
}

bool Excuses::has_read_damaged_data(const std::string& node, Time at) const {
  return !nemesis_that_damaged(node, at).empty();
}

std::string_view Excuses::nemesis_that_damaged(const std::string& node, Time at) const {
  const auto found = std::ranges::find_if(faults_, [&](const FaultPeriod& fault) {
    if (fault.from > at || fault.kind == nullptr) return false;
    if (fault.kind->has(FaultKind::damages_data)) return names(fault, node);
    return done(fault).f == kStartCorruption && !setting_of(done(fault), node).empty() &&
           has_damaged_reads(run_.history, fault.invocation);
  });
  return found == faults_.end() ? std::string_view() : found->kind->name;
}

// A removal that seemed to fail may be carried out later, so it counts from its invocation on. The
// node is back when the op that adds it has ended, unless that op asked a leader that was cut off.
bool Excuses::was_removed(const std::string& node, Time from, Time to) const {
  bool removed = false;
  // A removal through such a leader may take effect while the members are being restored, and the
  // node's death is marked only after that op.
  Duration grace = 0;
  for (const Op* change : changes_) {
    if (change->time > to || (removed && change->time + grace > from)) break;
    const bool begins = change->type == OpType::invoke;
    if (!begins && is_cure(change->f) && change->error.empty()) removed = false;
    if (!begins && change->f == kCutAndChange) continue;
    const FaultOp op = *FaultOp::of(*change);
    for (const auto& [what, member] : op.changes) {
      if (node_name(member) != node || begins != (what == "remove")) continue;
      removed = begins;
      grace = change->f == kCutAndChange ? kSecond : 0;
    }
  }
  return removed;
}

bool Excuses::may_be_removed_late(const std::string& node, Time at) const {
  const auto removes_it = [&node](const FaultOp::MemberChange& change) {
    return change.what == "remove" && node_name(change.node) == node;
  };
  return std::ranges::any_of(changes_, [&](const Op* change) {
    return !change->error.empty() && change->time <= at &&
           std::ranges::any_of(FaultOp::of(*change)->changes, removes_it);
  });
}

bool Excuses::may_stay_down(const std::string& node) const {
  const auto is_listed = [this](std::string_view kind) {
    return std::ranges::count(run_.rules.may_stay_down_after, kind) > 0;
  };
  const auto allows_it = [&](const FaultPeriod& fault) {
    if (fault.kind == nullptr) return false;
    const std::optional<FaultOp> op = FaultOp::of(done(fault));
    if (!is_listed(fault.kind->name) && !(op && is_listed(op->amounts_to()))) return false;
    if (done(fault).f == kStartCorruption) return has_read_damaged_data(node, fault.from);
    return names(fault, node);
  };
  return run_.rules.may_stay_down || std::ranges::any_of(faults_, allows_it);
}

Time Excuses::end_of_back_off(Time now) const {
  if (!run_.has_programs() || !run_.rules.uses_tcp) return 0;
  return faultline::end_of_back_off(faults_, now, run_.plan.resend_interval == 0);
}

Time Excuses::first_lasting_harm() const {
  const auto first = std::ranges::find_if(faults_, [this](const FaultPeriod& fault) {
    const std::optional<Strike> strike = Strike::of(done(fault));
    if (strike) return is_disk_error(strike->fault.effect);
    return fault.kind == nullptr ||
           (fault.kind->has(FaultKind::disturbs_nodes) && !fault.kind->has(FaultKind::heals_fully));
  });
  return first == faults_.end() ? kNever : first->from;
}

std::optional<Doubt> Excuses::why_still_silent(Time from, Time to) const {
  // The controller waits for the end of a back-off, unless a schedule has ops before that.
  const Time silent = end_of_back_off(from);
  if (silent <= from || to >= silent + run_.plan.recovery_bound / 2) return std::nullopt;
  return Doubt{DoubtKind::too_little_tested,
               fmt::format("; but after the last cut TCP may send nothing until {:.1f} s",
                           to_seconds(silent))};
}

}  // namespace faultline
