#include "harness/core/checker.hpp"

#include <algorithm>
#include <exception>
#include <iterator>
#include <new>

namespace faultline {
namespace {

class Composed final : public Checker {
 public:
  explicit Composed(std::vector<std::unique_ptr<Checker>> checkers)
      : checkers_(std::move(checkers)) {}

  std::string name() const override { return "composed"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    report.verdict = Verdict::valid;
    for (const auto& checker : checkers_) {
      Report part = check_safely(*checker, history, watch);
      if (part.verdict > report.verdict) {
        report.verdict = part.verdict;
        report.reason = part.reason;
      }
      std::ranges::copy(part.findings, std::back_inserter(report.findings));
      std::ranges::copy(part.doubts, std::back_inserter(report.doubts));
      if (part.checker == name()) {  // the parts of one that is composed itself are parts of this
        std::ranges::move(part.parts, std::back_inserter(report.parts));
      } else {
        report.parts.push_back(std::move(part));
      }
    }
    return report;
  }

 private:
  std::vector<std::unique_ptr<Checker>> checkers_;
};

Report failed(const Checker& checker, DoubtKind kind, const std::string& how) {
  Report report;
  report.checker = checker.name();
  report.verdict = Verdict::unknown;
  report.reason = "the checker " + checker.name() + " " + how;
  report.doubts = {{kind, report.reason}};
  return report;
}

}  // namespace

Report check_safely(const Checker& checker, const History& history, const Watch& watch) {
  try {
    Report report = checker.check(history, watch);
    if (report.verdict == Verdict::invalid && report.findings.empty()) {
      report.findings = {{report.checker, report.reason}};
    }
    if (report.verdict == Verdict::unknown && report.doubts.empty()) {
      report.doubts = {{DoubtKind::undecided, report.reason}};
    }
    return report;
  } catch (const std::bad_alloc&) {
    return failed(checker, DoubtKind::limit_reached, "ran out of memory");
  } catch (const std::exception& e) {
    return failed(checker, DoubtKind::undecided, std::string("failed: ") + e.what());
  }
}

std::unique_ptr<Checker> compose(std::vector<std::unique_ptr<Checker>> checkers) {
  return std::make_unique<Composed>(std::move(checkers));
}

}  // namespace faultline
