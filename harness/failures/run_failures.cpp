#include "harness/failures/run_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/variants.hpp"
#include "harness/failures/former_failures.hpp"

namespace faultline {
namespace {

// Older versions had one line for each check, and more only for its other reasons. So the line of
// the check's reason accepted all of its other findings, too.
std::string former_line_of(const std::string& subject, const Report& part, const Finding& finding) {
  const auto lists_it = [&](const auto& fact) {
    return fact.first == "other_reasons" &&
           std::ranges::count(fact.second.items(), Value(finding.reason)) > 0;
  };
  const bool has_own = std::ranges::any_of(part.facts, lists_it);
  return former_line(subject, part.checker, finding.kind, has_own ? finding.reason : part.reason);
}

// A node that stays down was no failure of its own for older versions. If it fails to start in the
// way in which it crashed, the line that accepted the crash accepts that as well.
std::string line_of_same_crash(const std::vector<RunFailure>& earlier, const Finding& finding) {
  for (const RunFailure& failure : earlier) {
    if (failure.check == "crashes" && failure.identity == finding.identity) {
      return failure.former_line;
    }
  }
  return "";
}

}  // namespace

RunFailures failures_of(const TestPlan& plan, const Report& report) {
  RunFailures failures;
  const std::string subject = subject_of(plan.target, plan.workload);
  for (const Report& part : report.parts) {
    const bool is_decisive = !report.doubts.empty() && !part.doubts.empty() &&
                             part.doubts.front() == report.doubts.front();
    if (report.verdict == Verdict::unknown && is_decisive) {
      failures.doubt = fmt::format("{}: {}", part.checker, to_string(part.doubts.front().kind));
    }
    if (report.verdict != Verdict::invalid) continue;
    // A run that stops at its violation is incomplete, which is no news.
    if (part.verdict == Verdict::unknown && part.checker != "complete" &&
        failures.undecided.empty()) {
      failures.undecided = part.reason;
    }
    for (std::size_t i = 0; i < part.findings.size(); ++i) {
      const Finding& finding = part.findings[i];
      std::string former =
          part.checker == "health" ? line_of_same_crash(failures.all, finding) : "";
      if (former.empty()) former = former_line_of(subject, part, finding);
      RunFailure failure{part.checker,
                         finding.kind,
                         finding.identity,
                         finding.reason,
                         failure_line(subject, part.checker, finding.kind, finding.identity),
                         std::move(former),
                         variant_of(part, i)};
      const auto is_same = [&](const RunFailure& known) {
        return known.line == failure.line && known.former_line == failure.former_line &&
               known.variant == failure.variant;
      };
      if (std::ranges::none_of(failures.all, is_same)) failures.all.push_back(std::move(failure));
    }
  }
  return failures;
}

}  // namespace faultline
