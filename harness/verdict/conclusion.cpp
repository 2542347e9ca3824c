#include "harness/verdict/conclusion.hpp"

#include <utility>

namespace faultline {

Report conclude(std::string check, std::vector<Finding> findings, std::vector<Doubt> doubts) {
  Report report;
  report.checker = std::move(check);
  report.verdict = Verdict::valid;
  if (!findings.empty()) {
    report.verdict = Verdict::invalid;
    report.reason = findings.front().reason;
  } else if (!doubts.empty()) {
    report.verdict = Verdict::unknown;
    report.reason = doubts.front().reason;
  }
  report.findings = std::move(findings);
  report.doubts = std::move(doubts);
  return report;
}

Report valid_with(std::string check, std::string figures) {
  Report report = conclude(std::move(check), {});
  report.reason = std::move(figures);
  return report;
}

Report suspect_of(std::string check, Finding finding) {
  Report report = valid_with(std::move(check), finding.reason);
  report.findings = {std::move(finding)};
  return report;
}

void cast_doubt(Doubt doubt, Report& report) {
  report.verdict = Verdict::unknown;
  report.reason = doubt.reason;
  report.findings.clear();
  report.doubts.insert(report.doubts.begin(), std::move(doubt));
}

Report with_only_part(Report part) {
  Report whole = conclude("composed", part.findings, part.doubts);
  whole.verdict = part.verdict;
  whole.reason = part.reason;
  whole.parts.push_back(std::move(part));
  return whole;
}

}  // namespace faultline
