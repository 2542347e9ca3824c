#include "harness/session/run_points.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/results.hpp"

namespace faultline {

Time onset_of(const Finding& finding, const History& history) {
  const Time seen = finding.time.value_or(kNever);
  if (finding.events.empty() || finding.events.back() >= history.size()) return seen;
  const Op& first = history[std::ranges::min(finding.events)];
  if (DeathMark::of(first)) return std::min(seen, first.time);
  if (finding.time) return seen;
  const Op& last = history[finding.events.back()];
  if (last.type != OpType::invoke) return last.time;
  const Op* const done = completion_of(history, finding.events.back());
  return done == nullptr ? kNever : done->time;
}

PointCoverage stored_points(const RunDirectory& run) {
  const Result<Json> json = run.read_json(kPointsFile);
  if (!json) return {};
  Result<PointCoverage> points = point_coverage_from_json(*json);
  return points ? std::move(*points) : PointCoverage();
}

std::vector<std::string> last_strikes(const History& history, const Report& report) {
  constexpr std::size_t kMaxStrikes = 5;
  std::vector<std::string> lines;
  if (report.verdict != Verdict::invalid || report.findings.empty()) return lines;
  const Time end = onset_of(report.findings.front(), history);
  // This has the line of each node's latest strike, until a fault of another kind comes.
  std::map<std::string, std::size_t> latest;
  // A call that failed may do its harm much later, so the last one of each kind is always named.
  std::map<Effect, std::size_t> errors;
  for (const Op& op : history) {
    if (op.time > end) break;
    const auto lost = op.type == OpType::invoke ? std::nullopt : LostWritesMark::of(op);
    if (const std::optional<Strike> strike = Strike::of(op)) {
      latest[strike->node] = lines.size();
      if (is_disk_error(strike->fault.effect)) errors[strike->fault.effect] = lines.size();
      lines.push_back(fmt::format("{:.3f} s  {}", to_seconds(op.time), strike->sentence()));
    } else if (lost && latest.contains(lost->node)) {
      lines[latest[lost->node]] += fmt::format(" ({})", printable(lost->text()));
    } else if (is_fault_or_cure(op) && op.f != kRecover) {
      latest.clear();
    }
  }
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool is_error =
        std::ranges::any_of(errors, [i](const auto& one) { return one.second == i; });
    if (is_error || i + kMaxStrikes >= lines.size()) shown.push_back(std::move(lines[i]));
  }
  return shown;
}

std::vector<std::string> last_holds(const History& history, const Report& report) {
  constexpr std::size_t kMaxHolds = 8;
  constexpr int kMaxHoldsOfOne = 3;
  if (report.verdict != Verdict::invalid || report.findings.empty()) return {};
  const std::vector<Hold> holds = holds_to_show(history);
  std::set<std::size_t> shown;
  const auto add_latest = [&](Time from, Time to) {
    int count = 0;
    for (std::size_t i = holds.size();
         i-- > 0 && count < kMaxHoldsOfOne && shown.size() < kMaxHolds;) {
      if (holds[i].until > to || holds[i].until + holds[i].length < from) continue;
      shown.insert(i);
      ++count;
    }
  };
  const Finding& finding = report.findings.front();
  for (std::size_t event : finding.events) {
    if (holds.empty() || event >= history.size() || history[event].is_nemesis()) continue;
    const Process process = history[event].process;
    while (event > 0 &&
           (history[event].type != OpType::invoke || history[event].process != process))
      --event;
    const Op* const done = completion_of(history, event);
    add_latest(history[event].time, done != nullptr ? done->time : history[event].time);
  }
  if (shown.empty()) add_latest(0, onset_of(finding, history));
  std::vector<std::string> lines;
  lines.reserve(shown.size());
  for (const std::size_t i : shown)
    lines.push_back(fmt::format("{:.3f} s  {}", to_seconds(holds[i].until), holds[i].sentence()));
  return lines;
}

std::vector<Hold> holds_to_show(const History& history) {
  std::vector<Hold> holds;
  for (const Op& op : history) {
    if (std::optional<Hold> hold = Hold::of(op)) holds.push_back(std::move(*hold));
  }
  const auto lacks_stack = [](const Hold& hold) { return hold.stack.empty(); };
  // After `shrink` only a few holds are left, and each of them is needed.
  constexpr std::size_t kFew = 3;
  if (holds.size() > kFew && !std::ranges::all_of(holds, lacks_stack))
    std::erase_if(holds, lacks_stack);
  return holds;
}

void add_to_evidence(std::string_view what, const std::vector<std::string>& lines, Report& report) {
  add_evidence_list(fmt::format("The last {} before the violation", what), lines, report);
}

void add_evidence_list(std::string_view heading, const std::vector<std::string>& lines,
                       Report& report) {
  const std::string shown = brief_evidence(report);
  const auto is_shown = [&shown](const std::string& line) {
    return shown.find(line) != std::string::npos;
  };
  const auto part = std::ranges::find(report.parts.rbegin(), report.parts.rend(), Verdict::invalid,
                                      &Report::verdict);
  if (part == report.parts.rend() || std::ranges::all_of(lines, is_shown)) return;
  const bool needs_gap = !shown.empty() && !shown.ends_with("\n\n");
  part->text.insert(
      without_details(part->text).size(),
      fmt::format("{}{}:\n\n  {}\n", needs_gap ? "\n" : "", heading, fmt::join(lines, "\n  ")));
}

}  // namespace faultline
