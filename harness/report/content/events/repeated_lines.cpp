#include "harness/report/content/events/repeated_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/events/log_lines.hpp"
#include "harness/report/content/run_points.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/text_pattern.hpp"

namespace faultline {
namespace {

constexpr int kMinRepetitions = 3;

struct RepeatedLine {
  int count = 0;
  const RunEvent* last = nullptr;
  std::size_t nodes = 0;  // So many nodes repeat it.
};

std::vector<RepeatedLine> count_repetitions(const std::vector<RunEvent>& lines, int nodes) {
  std::map<std::string, std::map<std::string, RepeatedLine>> by_pattern;
  for (NodeId node = 0; node < nodes; ++node) {
    const std::string name = node_name(node);
    for (const RunEvent& line : lines) {
      // Indented lines are the frames of a stack. Lines that begin with "-- " are our own.
      if (line.from != name || line.text.starts_with(' ') || line.text.starts_with("-- ")) continue;
      std::string text = line.text;
      std::erase(text, '"');  // A pattern leaves out what is quoted, which is all of a log in JSON.
      RepeatedLine& seen = by_pattern[pattern_of(text)][name];
      seen = {seen.count + 1, &line};
    }
  }
  std::vector<RepeatedLine> all;
  for (auto& [pattern, by_node] : by_pattern) {
    std::erase_if(by_node, [](const auto& one) { return one.second.count < kMinRepetitions; });
    for (const auto& [node, seen] : by_node) all.push_back({seen.count, seen.last, by_node.size()});
  }
  return all;
}

std::string beginning_of_line(std::string text) {
  std::size_t end = 240;
  if (text.size() <= end) return text;
  while (end > 0 && utf8_length(std::string_view(text).substr(end)) == 0) --end;
  text.resize(end);
  return text + " ...";
}

bool says_stuck(const Finding& finding) {
  return finding.kind == run_kind::kNoRecovery || finding.kind == run_kind::kNodeBehind ||
         (finding.kind == run_kind::kNodeDown && finding.identity == run_kind::kNotReady);
}

// Returns the time around `moment` in which no fault began or ended.
EventWindow calm_around(Time moment, const History& history) {
  EventWindow window;
  for (const FaultPeriod& fault : fault_periods(history)) {
    for (const Time change : {fault.from, fault.to}) {
      if (change < moment) window.from = std::max(window.from, change);
      if (change > moment) window.to = std::min(window.to, change);
    }
  }
  return window;
}

}  // namespace

std::vector<std::string> repeated_lines(const std::vector<RunEvent>& lines, int nodes) {
  constexpr int kMaxPerNode = 3;
  constexpr std::size_t kMaxLines = 8;
  std::vector<RepeatedLine> all = count_repetitions(lines, nodes);
  std::ranges::sort(all, {}, [](const RepeatedLine& line) {
    return std::tuple(line.nodes, -line.count, line.last);
  });
  std::map<std::string, int> shown;
  std::vector<std::string> texts;
  for (const RepeatedLine& line : all) {
    if (texts.size() == kMaxLines || ++shown[line.last->from] > kMaxPerNode) continue;
    texts.push_back(fmt::format("{}, {} times: {}", line.last->from, line.count,
                                beginning_of_line(line.last->text)));
  }
  return texts;
}

void add_repeated_lines(const RunDirectory& run, int nodes, const History& history,
                        Report& report) {
  const auto stuck = std::ranges::find_if(report.findings, says_stuck);
  if (stuck == report.findings.end() || !stuck->time) return;
  const EventWindow window = calm_around(*stuck->time, history);
  add_evidence_list(
      fmt::format("From {:.1f} s on, the nodes kept logging these lines", to_seconds(window.from)),
      repeated_lines(read_log_lines(run, window, {}).events, nodes), report);
}

}  // namespace faultline
