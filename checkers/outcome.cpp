#include "checkers/outcome.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

namespace faultline {
namespace {

std::optional<Time> time_of_last(const History& history, const std::vector<std::size_t>& events) {
  if (events.empty() || history.empty() || history.back().time == 0) return std::nullopt;
  return history[events.back()].time;
}

}  // namespace

Finding finding_in(const History& history, std::string_view kind, std::string reason,
                   std::vector<std::size_t> events) {
  std::ranges::sort(events);
  events.erase(std::unique(events.begin(), events.end()), events.end());
  Finding finding{.kind = std::string(kind), .reason = std::move(reason)};
  finding.time = time_of_last(history, events);
  finding.events = std::move(events);
  return finding;
}

void add_times(const History& history, Report& report) {
  for (Finding& finding : report.findings) finding.time = time_of_last(history, finding.events);
}

void set_invalid(Report& report, std::vector<Finding> findings) {
  assert(!findings.empty());
  report.verdict = Verdict::invalid;
  report.reason = findings.front().reason;
  report.findings = std::move(findings);
  report.doubts.clear();
}

void set_unknown(Report& report, DoubtKind kind, std::string reason) {
  report.verdict = Verdict::unknown;
  report.reason = std::move(reason);
  report.findings.clear();
  report.doubts = {{kind, report.reason}};
}

}  // namespace faultline
