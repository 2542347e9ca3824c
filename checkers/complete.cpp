#include "checkers/complete.hpp"

#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Why healing failed; empty if it did not.
Symbol not_healed(const History& history) {
  for (const Op& op : history) {
    if (op.is_nemesis() && op.f == f::kHealed && op.type == OpType::info) return op.error;
  }
  return {};
}

// Who was to lead when all was healed and never did, so that nobody read what it holds; empty:
// nobody.
std::string did_not_lead(const History& history) {
  std::map<std::string, std::string> left;  // and why
  std::string asked;
  for (const Op& op : history) {
    if (!op.is_nemesis() || op.f != kHandOver) continue;
    if (op.type == OpType::invoke) asked = op.value.is_text() ? op.value.text() : "a node";
    if (op.type != OpType::info) continue;
    if (op.error.empty() || kind_of(op.error) == ErrorKind::left_out) {
      left.erase(asked);
    } else {
      left[asked] = op.error.name();
    }
    if (op.value.is_text()) left.erase(std::string(op.value.text()));  // who leads now
  }
  if (left.empty()) return {};
  const auto& [node, why] = *left.begin();
  return fmt::format("{} did not come to lead ({}), so that what it holds was not read",
                     printable(node), printable(why));
}

class Complete final : public Checker {
 public:
  std::string name() const override { return "complete"; }

  Report check(const History& history, const Watch&) const override {
    Report report;
    report.checker = name();
    const bool whole = !history.empty() && history.back().is_nemesis() &&
                       history.back().f == f::kFinished && history.back().type == OpType::info;
    if (!whole) {
      report.reason = fmt::format("the history breaks off after {:.3f} s",
                                  history.empty() ? 0.0 : to_seconds(history.back().time));
    } else if (history.back().error == kInterrupted) {
      report.reason = "the run was interrupted before its time limit";
    } else if (history.back().error == kViolation) {
      report.reason = "the run was stopped at a violation, before its time limit";
    } else if (const Symbol error = not_healed(history); !error.empty()) {
      report.reason = fmt::format("a fault could not be healed: {}", error.name());
    } else if (std::string who = did_not_lead(history); !who.empty()) {
      report.reason = std::move(who);
    } else {
      report.verdict = Verdict::valid;
    }
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_complete() {
  return std::make_unique<Complete>();
}

}  // namespace faultline
