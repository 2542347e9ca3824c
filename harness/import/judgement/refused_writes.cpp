#include "harness/import/judgement/refused_writes.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>

#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

bool returned_false(const RecordedHistory& history, std::size_t op) {
  constexpr unsigned kAsked = formats::kOnlyReturns | formats::kReturnsMore | formats::kMayRefuse;
  return history.ops[op].error == kReturnedFalse &&
         (formats::traits_of(history.ops[op].f.name()) & kAsked) == 0;
}

// Writes return false as a map's put does: the first one to a key, as nothing was replaced, or all
// but the first, as nothing was created.
bool tell_of_what_was_there(const RecordedHistory& history) {
  boost::unordered_flat_set<Value> there;  // keys
  std::size_t first = 0;                   // that returned false,
  std::size_t further = 0;
  std::size_t others_first = 0;  // or did not
  std::size_t others_further = 0;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    if (op.f.name() == "delete") there.erase(op.key);
    if (!leaves_values(op.f)) continue;
    const bool is_first = there.insert(op.key).second;
    const bool is_false = returned_false(history, i);
    ++(is_false ? (is_first ? first : further) : (is_first ? others_first : others_further));
  }
  return (further == 0 && others_first == 0) || (first == 0 && others_further == 0);
}

// Returns whether reads show that writes which returned false were carried out: refused values are
// seldom seen later.
bool is_shown(const RecordedHistory& history) {
  boost::unordered_flat_set<Value> read;
  for (const Op& op : history.ops) {
    if (!op.is_nemesis() && op.type == OpType::ok && returns_values(op.f)) read.insert(op.value);
  }
  std::size_t seen = 0;
  bool do_all = true;  // so that it tells nothing
  boost::unordered_flat_map<Process, Value> written;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || !leaves_values(op.f)) continue;
    if (op.type == OpType::invoke) written[op.process] = op.value;
    if (op.type != OpType::ok) continue;
    const bool is_false = returned_false(history, i);
    do_all = do_all && is_false;
    seen += is_false && read.contains(written[op.process]) ? 1 : 0;
  }
  return seen > 0 && (do_all || tell_of_what_was_there(history));
}

}  // namespace

std::optional<OtherReading> refused_writes(const RecordedHistory& history, std::string_view) {
  const auto is_false = [](const Op& op) { return op.error == kReturnedFalse; };
  if (std::ranges::none_of(history.ops, is_false) || is_shown(history)) return std::nullopt;
  OtherReading other{history, "if a write that returned false was refused",
                     "give it the type \"info\" then, and \"ok\" if false is only what it returns"};
  forget_endings(other.history.ops, [&](std::size_t i) { return returned_false(history, i); });
  return other;
}

}  // namespace faultline
