#include "harness/core/nemesis_op.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/assertion_mark.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/point.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/scenario_op.hpp"

namespace faultline {

bool is_mark(Symbol f) {
  return f == f::kLeader || f == f::kDied || f == f::kRestarted || f == kBrokenPromise ||
         f == kLostWrites || f == f::kHealed || f == kAsked || f == kAsserted || f == kStarved ||
         f == kNodeDown || f == kTermFell || f == kThreadHeld || f == kBrokenRule ||
         f == kMessagesRead || f == kLoggedLine || f == f::kFinished;
}

bool is_fault_or_cure(Symbol f) {
  return !is_mark(f) && f != kAwaitElection && f != kAwaitEvent && f != kHandOver &&
         f != kCompare && f != kAwaitUpgrade && f != kAwaitReady && f != kSetTrap &&
         f != kCompareAnswers && !is_of_scenario(f);
}

bool is_fault_or_cure(const Op& completion) {
  const ErrorKind error = kind_of(completion.error);
  return completion.is_nemesis() && completion.type != OpType::invoke &&
         is_fault_or_cure(completion.f) &&
         (error == ErrorKind::none || error == ErrorKind::unconfirmed);
}

Value LeaderMark::value() const {
  if (!term) return node;
  return Value::List{node, static_cast<std::int64_t>(*term)};
}

LeaderMark LeaderMark::of(const Value& value) {
  if (value.is_text()) return {value.text(), std::nullopt};
  const bool has_term = value.is_list() && value.list().size() == 2 && value.list()[0].is_text() &&
                        value.list()[1].is_integer() && value.list()[1].integer() >= 0;
  if (!has_term) return {value.to_string(), std::nullopt};
  return {value.list()[0].text(), static_cast<std::uint64_t>(value.list()[1].integer())};
}

std::string LeaderMark::text() const {
  return term ? node + ", term " + std::to_string(*term) : node;
}

Value AskedMark::value() const {
  return since == kNever ? Value::List{process} : Value::List{process, since};
}

std::optional<AskedMark> AskedMark::of(const Op& op) {
  if (!op.is_nemesis() || op.f != kAsked) return std::nullopt;
  const Value::List parts = op.value.items();
  const bool fits =
      !parts.empty() && parts.size() <= 2 && std::ranges::all_of(parts, &Value::is_integer);
  if (!fits) return std::nullopt;
  return AskedMark{static_cast<Process>(parts.front().integer()),
                   parts.size() == 1 ? kNever : parts.back().integer()};
}

std::optional<StarvedMark> StarvedMark::of(const Op& op) {
  if (!op.is_nemesis() || op.f != kStarved) return std::nullopt;
  const Value::List parts = op.value.items();
  if (parts.size() != 3 || !std::ranges::all_of(parts, &Value::is_integer)) return std::nullopt;
  const StarvedMark mark{parts[0].integer(), parts[1].integer(), parts[2].integer()};
  if (mark.from < 0 || mark.to < mark.from) return std::nullopt;
  return mark;
}

Value LostWritesMark::value() const {
  if (changes.empty()) return Value::List{node, count};
  Value::List all;
  for (const LostChange& change : changes) all.push_back(change.value());
  return Value::List{node, count, all};
}

std::optional<LostWritesMark> LostWritesMark::of(const Op& op) {
  if (!op.is_nemesis() || op.f != kLostWrites) return std::nullopt;
  const Value::List parts = op.value.items();
  const bool fits = parts.size() >= 2 && parts[0].is_text() && parts[1].is_integer();
  if (!fits) return std::nullopt;
  LostWritesMark mark{parts[0].text(), parts[1].integer()};
  for (const Value& item : parts.size() > 2 ? parts[2].items() : Value::List()) {
    if (auto change = LostChange::of(item)) mark.changes.push_back(std::move(*change));
  }
  return mark;
}

std::string LostWritesMark::summary() const {
  return node + " lost " + std::to_string(count) + " unsynced write" + (count == 1 ? "" : "s");
}

std::string LostWritesMark::text() const {
  return changes.empty() ? summary() : summary() + ": " + enumerate(changes);
}

bool LostWritesMark::is_of(std::string_view fault) const {
  const std::string_view function = fault.substr(0, fault.find(' '));
  if (function != kKillNodes.name() && function != kRestartNodes.name()) return false;
  const std::string words = std::string(fault) + " ";
  return words.find(" " + node + " ") != std::string::npos;
}

Value ContentsMark::value() const {
  return Value::List{node, part, position ? Value(*position) : Value(), data};
}

std::optional<std::vector<ContentsMark>> ContentsMark::all_of(const Op& op) {
  if (!op.is_nemesis() || op.f != kCompare || op.type == OpType::invoke) return std::nullopt;
  std::vector<ContentsMark> marks;
  for (const Value& item : op.value.items()) {
    const Value::List parts = item.items();
    const bool fits = parts.size() == 4 && parts[0].is_text() && parts[1].is_text() &&
                      (parts[2].is_nothing() || parts[2].is_integer()) && parts[3].is_text();
    if (!fits) return std::nullopt;
    marks.push_back({parts[0].text(), parts[1].text(),
                     parts[2].is_integer() ? std::optional(parts[2].integer()) : std::nullopt,
                     parts[3].text()});
  }
  return marks;
}

void LeaderCount::see(const Value& mark) {
  std::string leader = LeaderMark::of(mark).node;
  if (leader != last_) ++count_;
  last_ = std::move(leader);
}

std::vector<NemesisOp> nemesis_ops(const History& history) {
  std::vector<NemesisOp> ops;
  std::map<std::string_view, std::size_t> open;  // by function
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (!history[i].is_nemesis()) continue;
    const auto [at, begins] = open.emplace(history[i].f.name(), ops.size());
    if (begins) {
      ops.push_back({i, std::nullopt});
    } else {
      ops[at->second].completion = i;
      open.erase(at);
    }
  }
  return ops;
}

}  // namespace faultline
