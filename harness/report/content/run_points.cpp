#include "harness/report/content/run_points.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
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
  constexpr std::size_t kMaxHoldsOfOne = 3;
  if (report.verdict != Verdict::invalid || report.findings.empty()) return {};
  const std::vector<Hold> holds = holds_in(history);
  std::set<std::pair<Time, std::string>> shown;
  const auto add_latest = [&](Time from, Time to) {
    std::vector<Hold> during;
    std::ranges::copy_if(holds, std::back_inserter(during), [&](const Hold& hold) {
      return hold.until <= to && from <= hold.until + hold.length;
    });
    const std::size_t room = std::min(kMaxHoldsOfOne, kMaxHolds - shown.size());
    for (const Hold& hold : holds_to_show(std::move(during), room))
      shown.emplace(hold.until, hold.sentence());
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
  for (const auto& [time, sentence] : shown)
    lines.push_back(fmt::format("{:.3f} s  {}", to_seconds(time), sentence));
  return lines;
}

std::vector<Hold> holds_in(const History& history) {
  std::vector<Hold> holds;
  for (const Op& op : history) {
    if (std::optional<Hold> hold = Hold::of(op)) holds.push_back(std::move(*hold));
  }
  return holds;
}

std::vector<Hold> holds_to_show(std::vector<Hold> holds, std::size_t count) {
  std::ranges::stable_sort(holds, {}, [](const Hold& hold) { return !hold.stack.empty(); });
  holds.erase(holds.begin(),
              holds.end() - static_cast<std::ptrdiff_t>(std::min(count, holds.size())));
  std::ranges::stable_sort(holds, {}, &Hold::until);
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
