#include "harness/verdict/assertions/assertion_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/test_commands.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/assertions/properties.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// "always "the stock is not negative" was false on n2 (shop.py:12)"
std::string sentence(const Property& broken) {
  const bool is_unreachable = broken.kind == Property::Kind::unreachable;
  const std::string place =
      broken.place.empty() ? "" : fmt::format(" ({})", printable(broken.place));
  const std::string reason = broken.reason.empty() ? "" : ": " + printable(broken.reason);
  return fmt::format("{} was {} on {}{}{}", broken.text(), is_unreachable ? "reached" : "false",
                     broken.host, place, reason);
}

std::string note_on_missed(const std::vector<std::string>& missed) {
  constexpr std::size_t kMost = 5;
  const std::vector<std::string> first(
      missed.begin(), missed.begin() + static_cast<std::ptrdiff_t>(std::min(kMost, missed.size())));
  const std::string more =
      missed.size() > kMost ? fmt::format(" and {} more", missed.size() - kMost) : "";
  return fmt::format("this run did not reach {}{}", fmt::join(first, ", "), more);
}

std::string why_assertions_are_missing(const History& history) {
  for (const Op& op : history) {
    const auto mark = AssertionMark::of(op);
    if (!mark || mark->missing.empty()) continue;
    return fmt::format("not all assertions of {} could be read: {}", mark->host, mark->missing);
  }
  return "";
}

// A harness for Antithesis needs no test commands. Then only its assertions can show anything.
bool has_tested_nothing(const History& history, const Properties& properties) {
  const auto asks_ready = [](const Op& op) { return op.f == test_commands::kNodesReady; };
  const auto is_work = [&](const Op& op) { return !op.is_nemesis() && !asks_ready(op); };
  const auto counts = [](const auto& one) { return one.second.is_reached || one.second.is_broken; };
  return std::ranges::any_of(history, asks_ready) && std::ranges::none_of(history, is_work) &&
         std::ranges::none_of(properties.all(), counts);
}

Finding finding_of(const Property& broken) {
  Finding finding{run_kind::kBrokenAssertion,
                  sentence(broken),
                  printable(broken.message),
                  {broken.event},
                  {broken.host}};
  if (broken.time != kNever) finding.time = broken.time;
  return finding;
}

std::string text_of(const Property& broken) {
  std::string text = sentence(broken) + "\n";
  if (broken.time != kNever) text += fmt::format("  first at {:.3f} s\n", to_seconds(broken.time));
  if (!broken.details.empty()) text += fmt::format("  {}\n", printable(broken.details));
  return text;
}

}  // namespace

std::optional<Report> check_assertions(const History& history, std::vector<std::string>& notes) {
  Properties properties;
  for (const Op& op : history) properties.see(op);
  std::string missing = why_assertions_are_missing(history);
  if (missing.empty() && has_tested_nothing(history, properties)) {
    return conclude("assertions", {},
                    {{DoubtKind::too_little_tested,
                      "no test command has run, and no service has reached an assertion"}});
  }
  if (properties.all().empty()) {
    if (!missing.empty()) notes.push_back(std::move(missing));  // most programs have none
    return std::nullopt;
  }
  std::vector<Finding> findings;
  std::vector<std::string> missed;
  std::string text;
  for (const auto& [message, property] : properties.all()) {
    if (property.is_goal() && !property.is_reached) missed.push_back(property.text());
    if (!property.is_broken) continue;
    findings.push_back(finding_of(property));
    text += text_of(property);
  }
  const std::int64_t broken = std::ssize(findings);
  std::vector<Doubt> doubts;
  if (broken == 0 && !missing.empty()) doubts.push_back({DoubtKind::incomplete, missing});
  Report report = conclude("assertions", std::move(findings), std::move(doubts));
  if (broken > 1) report.reason += fmt::format(", and {} more", broken - 1);
  report.text = std::move(text);
  report.facts.emplace_back("assertions", static_cast<std::int64_t>(properties.all().size()));
  report.facts.emplace_back("broken", broken);
  report.facts.emplace_back("not-reached", static_cast<std::int64_t>(missed.size()));
  if (!missed.empty()) notes.push_back(note_on_missed(missed));
  return report;
}

}  // namespace faultline
