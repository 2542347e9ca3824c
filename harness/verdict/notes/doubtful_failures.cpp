#include "harness/verdict/notes/doubtful_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "checkers/stats.hpp"
#include "harness/core/tools/lost_answer.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Returns the history as it is if the ops that these events complete have an unknown outcome. Each
// gets a process of its own, since a process does nothing after an info.
History with_unknown_outcomes(History history, const std::set<std::size_t>& completions) {
  Process next = 0;
  for (const Op& op : history) next = std::max(next, op.process + 1);
  std::map<Process, std::size_t> invoked;
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op& op = history[i];
    if (op.type == OpType::invoke) invoked[op.process] = i;
    const auto invocation = invoked.find(op.process);
    if (!completions.contains(i) || invocation == invoked.end()) continue;
    op.type = OpType::info;
    op.process = history[invocation->second].process = next++;
  }
  return history;
}

// Returns whether a check that is invalid in `before` is not invalid in `after`.
bool has_lost_a_violation(const Report& before, const Report& after) {
  if (!after.parts.empty()) {
    return std::ranges::any_of(
        after.parts, [&](const Report& part) { return has_lost_a_violation(before, part); });
  }
  const auto same = std::ranges::find(before.parts, after.checker, &Report::checker);
  return same != before.parts.end() && same->verdict == Verdict::invalid &&
         after.verdict != Verdict::invalid;
}

}  // namespace

std::string note_on_doubtful_failures(const CheckedRun& run, const Report& report) {
  if (!run.rules.is_folder || run.workload == nullptr || report.verdict != Verdict::invalid) {
    return "";
  }
  const std::map<std::string, std::string>& statuses = run.rules.doubtful_statuses;
  std::set<std::size_t> doubtful;
  std::set<std::string> errors;
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    const Op& op = run.history[i];
    if (op.is_nemesis() || op.type != OpType::fail || !is_meant_to_change(op)) continue;
    const auto status = statuses.find(op.error.name());
    if (status == statuses.end() && !may_have_happened(op.error.name())) continue;
    doubtful.insert(i);
    errors.insert(status == statuses.end() ? op.error.name() : "status " + status->second);
  }
  if (doubtful.empty()) return "";
  const History other = with_unknown_outcomes(run.history, doubtful);
  if (!has_lost_a_violation(report, check_safely(*run.workload, other, run.watch))) return "";
  return fmt::format(
      "a client reported fail for {} operation{} that may have happened ({}{}). It must report "
      "info for these, or it causes false alarms: this may be one",
      doubtful.size(), doubtful.size() == 1 ? "" : "s", printable(*errors.begin()),
      errors.size() > 1 ? ", ..." : "");
}

}  // namespace faultline
