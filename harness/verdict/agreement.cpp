#include "harness/verdict/agreement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "harness/core/nemesis_op.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

bool marks_broken_promise(const Op& op) {
  return op.is_nemesis() && op.f == kBrokenPromise && op.type == OpType::info;
}

Finding broken_promise(const History& history, std::size_t event) {
  const Op& mark = history[event];
  const Value::List parts = mark.value.items();
  const bool fits = parts.size() == 2 && std::ranges::all_of(parts, &Value::is_text);
  const std::string what =
      fits ? fmt::format("{}: {}", parts[0].text(), parts[1].text()) : mark.value.to_string();
  return {run_kind::kBrokenPromise,
          fmt::format("nodes broke a promise at {:.3f} s: {}", to_seconds(mark.time), what),
          fits ? parts[0].text() : "",
          {event},
          {},
          mark.time};
}

// Returns whether clients saw that anything was wrong. No client has seen the part that is missing
// from a history that is not complete.
std::string_view seen_by_clients(const std::vector<Report>& others) {
  const auto says = [&](Verdict verdict) {
    return std::ranges::any_of(others, [verdict](const Report& other) {
      return other.verdict == verdict && other.checker != "complete";
    });
  };
  return says(Verdict::invalid) ? "yes" : says(Verdict::unknown) ? "unknown" : "no";
}

}  // namespace

Report check_agreement(const History& history, const std::vector<Report>& others) {
  const auto first = std::ranges::find_if(history, marks_broken_promise);
  if (first == history.end()) return conclude("agreement", {});
  const std::string_view seen = seen_by_clients(others);
  Finding finding = broken_promise(history, static_cast<std::size_t>(first - history.begin()));
  if (seen == "no") finding.reason += " (no client saw that anything was wrong)";
  Report report = conclude("agreement", {std::move(finding)});
  const std::int64_t count = std::ranges::count_if(history, marks_broken_promise);
  report.facts.emplace_back("broken_promises", count);
  report.facts.emplace_back("seen_by_clients", std::string(seen));
  return report;
}

void add_broken_promises(const History& history, Report& report) {
  Report part = check_agreement(history, report.parts);
  if (part.findings.empty()) return;
  if (report.verdict != Verdict::invalid) report.reason = part.reason;
  report.verdict = Verdict::invalid;
  std::ranges::copy(part.findings, std::back_inserter(report.findings));
  report.parts.push_back(std::move(part));
}

}  // namespace faultline
