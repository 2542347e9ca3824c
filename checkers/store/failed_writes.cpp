#include "checkers/store/failed_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/kinds.hpp"
#include "harness/core/tools/op_text.hpp"

namespace faultline::revisions {
namespace {

bool may_be_half_done(const std::vector<Step>& steps) {
  const auto has = [&](Step::Kind kind) {
    return std::ranges::count(steps, kind, &Step::kind) > 0;
  };
  return has(Step::Kind::past) && (has(Step::Kind::put) || has(Step::Kind::erase));
}

}  // namespace

std::optional<FailedWrite> find_failed_write(const History& history, const Records& records,
                                             std::uint32_t end) {
  static const Symbol kFuture = Symbol::of("future");
  static const Symbol kCompacted = Symbol::of("compacted");
  std::optional<FailedWrite> found;
  std::map<std::pair<Key, std::int64_t>, Operation> failed_puts;  // by key and value
  for (const Transaction& each : records.transactions) {
    if (each.outcome != OpType::fail || each.operation.invocation > end) continue;
    for (const std::vector<Step>* steps : {&each.steps, &each.others}) {
      for (const Step& step : *steps) {
        if (step.kind == Step::Kind::put) failed_puts[{step.key, step.value}] = each.operation;
      }
    }
    const Symbol error = history[each.operation.completion].error;
    const bool others_too = !each.conditions.empty() && may_be_half_done(each.others);
    if ((error == kFuture || error == kCompacted) && (may_be_half_done(each.steps) || others_too)) {
      found = {each.operation, std::nullopt};
    }
  }
  for (const Sight& sight : sights_in(records)) {
    const auto put = failed_puts.find({sight.entry.key, sight.entry.value});
    if (put == failed_puts.end()) continue;
    const bool is_first =
        !found || !found->sight || put->second.invocation < found->change.invocation;
    if (is_first) found = {put->second, sight};
  }
  return found;
}

// The suspect is named only if answers contradict each other, as they do after such a write.
std::string_view blame(const History& history, const FailedWrite& failed, Violation& violation) {
  const Op& invoked = history[failed.change.invocation];
  const std::string change = fmt::format("{} of process {} at {:.3f} s", invoked.f.name(),
                                         invoked.process, to_seconds(invoked.time));
  if (!failed.sight) {
    constexpr std::array kOfDivergence{kinds::kPositionConflict, kinds::kReplicasDiffer,
                                       kinds::kWrongAnswer};
    if (std::ranges::count(kOfDivergence, violation.kind) == 0) return "";
    violation.remark = fmt::format(
        "The {} failed before that. It may have written on some members, though no answer shows "
        "its values:\n{}",
        change, OpText(history).whole(invoked, &history[failed.change.completion]));
    return "suspected_write";
  }
  const Op& seen = history[failed.sight->at];
  const Entry& entry = failed.sight->entry;
  violation.remark = fmt::format(
      "The {} failed and yet wrote: at {:.3f} s process {} saw that key {} got {} at revision {}, "
      "and nobody else put that value.",
      change, to_seconds(seen.time), seen.process, entry.key, entry.value, entry.changed);
  if (std::ranges::count(violation.events, failed.change.invocation) == 0) {
    violation.what += " (an earlier change failed and yet wrote)";
    violation.events.insert(violation.events.begin(),
                            {failed.change.invocation, failed.change.completion});
  }
  return "failed_write";
}

}  // namespace faultline::revisions
