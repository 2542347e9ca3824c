#include "checkers/echo.hpp"

#include <fmt/format.h>

#include "checkers/findings.hpp"

namespace faultline {
namespace {

class Echo final : public Checker {
 public:
  std::string name() const override { return "echo"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = split_by_key(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    std::int64_t answers = 0;
    std::int64_t wrong = 0;
    Findings findings;
    for (const Partition& partition : *keys) {
      for (const Operation& operation : partition.operations) {
        if (outcome_of(history, operation) != OpType::ok) continue;
        const Value& sent = history[operation.invocation].value;
        const Value& came = history[operation.completion].value;
        ++answers;
        if (sent == came) continue;
        ++wrong;
        findings.add_violation(
            {}, Violation{kinds::kWrongAnswer, fmt::format("{} was sent, but {} came back",
                                                           sent.to_string(), came.to_string())}
                    .with(operation));
      }
    }
    if (answers == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "nothing was answered");
    }
    report.facts.emplace_back("answers", answers);
    report.facts.emplace_back("wrong", wrong);
    std::move(findings).tell(history, watch, report);
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_echo() {
  return std::make_unique<Echo>();
}

}  // namespace faultline
