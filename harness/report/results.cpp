#include "harness/report/results.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/counterexample_view.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// A list of keys may be long.
std::string shortened(std::string text) {
  constexpr std::size_t kMost = 60;
  if (text.size() <= kMost) return text;
  std::size_t end = 0;
  while (end < kMost)
    end += std::max<std::size_t>(1, utf8_length(std::string_view(text).substr(end)));
  return text.substr(0, end) + " ...";
}

// The first few: the figures of each function come later.
std::string facts_text(const Report& report) {
  constexpr std::size_t kMost = 6;
  std::string text;
  std::size_t shown = 0;
  for (const auto& [name, value] : report.facts) {
    const bool is_empty = value.is_list() && value.list().empty();
    if (is_empty || name.find('.') != std::string::npos || shown++ >= kMost) continue;
    const std::string said = value.is_text() ? printable(value.text()) : value.to_string();
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, shortened(said));
  }
  return text;
}

void add_paragraphs(std::string& text, const std::string& more) {
  if (!text.empty() && !more.empty() && !text.ends_with("\n\n")) text += '\n';
  text += more;
}

}  // namespace

bool RunResult::passes() const {
  return (verdict == Verdict::valid || is_known_failure) &&
         std::ranges::all_of(requirements, &RequirementResult::is_met);
}

std::string evidence_text(const Report& report) {
  std::string text = report.text;
  for (const Report& part : report.parts) {
    if (part.verdict == report.verdict) add_paragraphs(text, evidence_text(part));
  }
  return text;
}

std::string brief_evidence(const Report& report) {
  std::string text(without_details(report.text));
  for (const Report& part : report.parts) {
    if (part.verdict == report.verdict) add_paragraphs(text, brief_evidence(part));
  }
  return text;
}

std::string_view without_details(std::string_view text) {
  return text.substr(0, text.find(kDetailsFollow));
}

bool is_beside_the_point(Verdict of_all, std::string_view checker, Verdict verdict) {
  return of_all == Verdict::invalid && checker == "complete" && verdict == Verdict::unknown;
}

RunResult result_of(std::string name, const Report& report) {
  RunResult run;
  run.name = std::move(name);
  run.verdict = report.verdict;
  run.reason = report.reason;
  for (const Report& part : report.parts) {
    run.checks.push_back({part.checker, part.verdict, part.reason, facts_text(part)});
  }
  if (report.verdict != Verdict::valid) run.counterexample = brief_evidence(report);
  return run;
}

std::string verdict_line(Verdict verdict, const std::string& reason) {
  std::string line(to_string(verdict));
  for (char& c : line) c = static_cast<char>(c - 'a' + 'A');
  return reason.empty() ? line : line + ": " + reason;
}

}  // namespace faultline
