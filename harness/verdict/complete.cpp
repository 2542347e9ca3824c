#include "harness/verdict/complete.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/run/schedule.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

// Names a node that was to lead after the last heal and never did, so that nobody read what it
// holds. Returns an empty text if there is none.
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
  return fmt::format("{} did not become leader ({}), so its data was not read", printable(node),
                     printable(why));
}

std::optional<Doubt> why_incomplete(const History& history, const std::string& why_halted) {
  const bool whole = !history.empty() && history.back().is_nemesis() &&
                     history.back().f == f::kFinished && history.back().type == OpType::info;
  if (!whole && !why_halted.empty()) return Doubt{DoubtKind::incomplete, printable(why_halted)};
  if (!whole) {
    return Doubt{DoubtKind::incomplete,
                 fmt::format("the history breaks off after {:.3f} s",
                             history.empty() ? 0.0 : to_seconds(history.back().time))};
  }
  if (history.back().error == kInterrupted) {
    return Doubt{DoubtKind::incomplete, "the run was interrupted before its time limit"};
  }
  if (history.back().error == kViolation) {
    return Doubt{DoubtKind::incomplete,
                 "the run was stopped at a violation, before its time limit"};
  }
  if (history.back().error == kCutShort) {
    return Doubt{DoubtKind::incomplete, "the schedule ends the run before its final checks"};
  }
  if (const Symbol error = error_of_healing(history); !error.empty()) {
    return Doubt{DoubtKind::unhealed_fault,
                 fmt::format("a fault could not be healed: {}", error.name())};
  }
  std::string who = did_not_lead(history);
  if (who.empty()) return std::nullopt;
  return Doubt{DoubtKind::too_little_tested, std::move(who)};
}

}  // namespace

Report check_completeness(const History& history, const std::string& why_halted) {
  const std::optional<Doubt> doubt = why_incomplete(history, why_halted);
  return doubt ? conclude("complete", {}, {*doubt}) : conclude("complete", {});
}

Symbol error_of_healing(const History& history) {
  for (const Op& op : history) {
    if (op.is_nemesis() && op.f == f::kHealed && op.type == OpType::info) return op.error;
  }
  return {};
}

}  // namespace faultline
