#include "harness/import/judgement/nil_reads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/functional/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

namespace faultline {
namespace {

// Returns whether the operation leaves a value other than nil.
bool leaves_a_value(const Op& op) {
  if (op.f == f::kWrite) return !op.value.is_nothing();
  if (op.f != f::kCas) return false;
  const Value::List pair = op.value.items();
  return pair.size() == 2 && !pair[1].is_nothing();
}

bool returned_nil(const Op& op) {
  return op.f == f::kRead && op.type == OpType::ok && !op.is_nemesis() && op.value.is_nothing();
}

}  // namespace

std::string note_on_nil_reads(const RecordedHistory& history, bool begins_with_value,
                              bool must_be_new) {
  if (!history.nil_read_unconstrained) return {};
  boost::unordered_flat_set<Value, boost::hash<Value>> written;  // keys
  // Says, for the open write of a process, whether it leaves a value; and for an open read, whether
  // such a write had ended when the read began.
  boost::unordered_flat_map<Process, bool> open;
  std::size_t count = 0;
  std::uint32_t first = 0;
  const auto end = std::find_if(history.ops.rbegin(), history.ops.rend(), returned_nil).base();
  for (std::size_t i = 0; i < static_cast<std::size_t>(end - history.ops.begin()); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    const bool reads = op.f == f::kRead;
    if (op.type == OpType::invoke) {
      open[op.process] = reads ? begins_with_value || written.contains(op.key) : leaves_a_value(op);
      continue;
    }
    const auto invoked = open.find(op.process);
    if (op.type != OpType::ok || invoked == open.end() || !invoked->second) continue;
    if (!reads) {
      written.insert(op.key);
    } else if (returned_nil(op) && count++ == 0) {
      first = history.lines[i];
    }
  }
  if (count == 0) return {};
  return fmt::format(
      "reads that returned nil after a write had ended: {}, the first on line {}; as in Jepsen "
      "they say nothing. If nil means that nothing was there, they missed it, and this {} invalid: "
      "--nil-reads absent says so",
      count, first, must_be_new ? "is" : "may be");
}

std::optional<OtherReading> nil_as_absence(const RecordedHistory& history, std::string_view) {
  if (!history.may_be_jepsens) return std::nullopt;
  boost::unordered_flat_set<Value, boost::hash<Value>> with_value;  // keys
  boost::unordered_flat_map<Process, bool> is_late;                 // its open operation
  const auto is_late_nil = [&](const Op& op) {
    if (op.type == OpType::invoke) {
      is_late[op.process] = history.begins_with_value || with_value.contains(op.key);
    }
    if (op.type == OpType::ok && !op.value.is_nothing()) with_value.insert(op.key);
    if (op.type == OpType::ok && op.f != f::kRead) with_value.insert(op.key);
    return returned_nil(op) && is_late[op.process];
  };
  if (std::ranges::none_of(history.ops, is_late_nil)) return std::nullopt;
  OtherReading other{
      history, "if a read of nil found that nothing was there",
      "say --nil-reads absent; if it says nothing, as in Jepsen, --nil-reads ignored"};
  other.history.nil_read_unconstrained = false;
  return other;
}

}  // namespace faultline
