#include "harness/verdict/notes/slow_start.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/verdict/service.hpp"

namespace faultline {

Duration slow_start(const History& history) {
  constexpr int kFew = 20;  // that may fail for another reason
  int failed = 0;           // more than succeeded, so far
  int most = 0;
  Time since = kNever;
  Time until = 0;
  bool works = false;  // the system, at last
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    since = std::min(since, op.time);
    if (op.type == OpType::invoke) continue;
    works = is_answer(op);
    failed += works ? -1 : 1;
    if (failed < 0 || 2 * failed < most) break;
    if (failed <= most) continue;
    most = failed;
    until = op.time;
  }
  return works && most >= kFew ? until - since : 0;
}

std::string note_on_slow_start(const CheckedRun& run) {
  if (!run.rules.is_folder || run.rules.has_ready) return "";
  const Duration lasted = slow_start(run.history);
  if (lasted < kSecond / 2) return "";
  return fmt::format(
      "in the first {:.1f} s most operations failed: were the nodes still starting? Use 'ready' in "
      "target.json to say when a node is up",
      to_seconds(lasted));
}

std::string note_on_late_clients(const CheckedRun& run) {
  const History& history = run.history;
  const Duration time_limit = run.plan.time_limit;
  const auto answer = std::ranges::find_if(history, [](const Op& op) {
    return !op.is_nemesis() && (op.type == OpType::ok || op.type == OpType::fail);
  });
  if (answer == history.end() || !run.rules.is_folder) return "";
  const auto asked = std::ranges::find_if(history, [](const Op& op) { return !op.is_nemesis(); });
  const Duration took = answer->time - asked->time;
  if (2 * took < time_limit) return "";
  return fmt::format(
      "for {:.1f} s no operation succeeded or failed, in a run of {:.0f} s: this run tested "
      "little. Do clients start slowly, or is the machine too busy? --time-limit gives more time",
      to_seconds(took), to_seconds(time_limit));
}

bool has_tested_nothing(const std::vector<Report>& parts) {
  return std::ranges::any_of(parts, [](const Report& part) {
    return part.checker == "stats" && part.verdict == Verdict::unknown;
  });
}

std::string hint_at_early_schedule(const CheckedRun& run) {
  constexpr Time kEarly = 5 * kSecond;
  const auto first =
      std::ranges::find_if(run.history, [](const Op& op) { return !op.is_nemesis(); });
  if (!run.has_schedule || first == run.history.end() || first->time > kEarly) return "";
  return fmt::format(
      "; the schedule begins at {:.1f} s: if the system does not serve by then, add a few seconds "
      "to all of its times",
      to_seconds(first->time));
}

}  // namespace faultline
