#include "harness/verdict/earlier_failure.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/utf8.hpp"
#include "harness/plan/failure_rate.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {

std::string finding_name(const std::string& check, const std::string& kind,
                         const std::string& identity) {
  return printable(fmt::format("{}: {}{}{}", check, kind, identity.empty() ? "" : ": ", identity));
}

bool has_finding(const Report& run, const std::string& name) {
  return std::ranges::any_of(run.parts, [&name](const Report& part) {
    return std::ranges::any_of(part.findings, [&](const Finding& finding) {
      return finding_name(part.checker, finding.kind, finding.identity) == name;
    });
  });
}

std::optional<Report> check_earlier_rate(const TestPlan& plan) {
  const FailureRate rate = FailureRate::parse(plan.failed_in).value_or(FailureRate());
  if (plan.failed_in.empty() || rate.runs_to_rule_out()) return std::nullopt;
  const std::string reason = fmt::format(
      "the test has passed, but with its bug {}, so the bug may still be there; remove "
      "'failed-in' from the test to accept that",
      rate.why_too_low());
  return conclude("regression", {}, {{DoubtKind::too_little_tested, reason}});
}

std::string note_on_earlier_failure(const TestPlan& plan, const Report& run) {
  if (plan.failed_with.empty()) return "";
  const std::string earlier = printable(plan.failed_with);
  if (run.verdict == Verdict::invalid && !has_finding(run, plan.failed_with))
    return fmt::format("the test now fails in another way; it was made for '{}'", earlier);
  const std::optional<FailureRate> rate = FailureRate::parse(plan.failed_in);
  if (run.verdict != Verdict::valid || !rate) return "";
  return fmt::format(
      "the test failed with '{}' in {}; it takes {} valid runs to show that this is gone", earlier,
      rate->text(), runs_needed(rate->failed, rate->tried));
}

}  // namespace faultline
