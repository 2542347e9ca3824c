#include "harness/import/judgement/unclear_ends.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <string>

#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

using ValuesSeen = boost::unordered_flat_set<Value>;

ValuesSeen values_seen(const History& history) {
  ValuesSeen seen;
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::ok || !returns_values(op.f)) continue;
    seen.insert(op.value);
    for (const Value& part : op.value.items()) seen.insert(part);
  }
  return seen;
}

Value made_by(const Op& invocation) {
  const Value::List parts = invocation.value.items();
  return invocation.f == f::kCas && parts.size() == 2 ? parts[1] : invocation.value;
}

}  // namespace

std::optional<OtherReading> unclear_ends(const RecordedHistory& history, std::string_view) {
  if (history.unclear_ends.empty()) return std::nullopt;
  const ValuesSeen seen = values_seen(history.ops);
  boost::unordered_flat_map<Process, const Op*> open;
  std::string first;
  const auto is_meant = [&](std::size_t i) {
    const Op& op = history.ops[i];
    const auto invoked = open.find(op.process);
    const bool is_seen = invoked != open.end() && seen.contains(made_by(*invoked->second));
    // A line may have many operations.
    if (op.error.empty() || (op.type == OpType::fail && !is_seen)) return false;
    for (const auto& [said, lines] : history.unclear_ends) {
      if (!std::ranges::binary_search(lines, history.lines[i])) continue;
      if (first.empty()) first = fmt::format("{} on line {}", printable(said), history.lines[i]);
      return true;
    }
    return false;
  };
  std::vector<bool> meant(history.ops.size());
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke) open[op.process] = &op;
    meant[i] = (op.type == OpType::ok || op.type == OpType::fail) && is_meant(i);
  }
  if (first.empty()) return std::nullopt;
  OtherReading other{history,
                     fmt::format("if {} says that nobody knows how the operation ended", first),
                     "give it the \"type\" \"info\" then, or \"ok\" or \"fail\""};
  forget_endings(other.history.ops, [&](std::size_t i) { return meant[i]; });
  return other;
}

std::optional<OtherReading> torn_write(const RecordedHistory& history, std::string_view model) {
  // The last of all events cannot explain an earlier one, but operations stand in any order.
  if (!history.has_lost_operation) return std::nullopt;
  const ValuesSeen written = written_values(history.ops);
  std::optional<Op> write;
  Process next = 0;
  for (const Op& op : history.ops) {
    next = std::max(next, op.process + 1);
    if (write || op.is_nemesis() || op.type != OpType::ok || !returns_values(op.f)) continue;
    const Symbol f = op.f == f::kDequeue           ? f::kEnqueue
                     : op.f != f::kRead            ? Symbol::of("put")
                     : model.ends_with("register") ? f::kWrite
                                                   : f::kAdd;
    for (const Value& part : f == f::kAdd ? op.value.items() : Value::List{op.value}) {
      if (!part.is_nothing() && !written.contains(part)) write = invocation(f, part, op.key);
    }
  }
  if (!write) return std::nullopt;
  write->process = next;
  OtherReading other{
      history, fmt::format("if the last line, which is torn, wrote {}", write->value.to_string()),
      "complete that line"};
  other.history.ops.insert(other.history.ops.begin(), std::move(*write));
  other.history.lines.insert(other.history.lines.begin(), 1);
  return other;
}

}  // namespace faultline
