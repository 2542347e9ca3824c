#include "harness/import/judgement/locks_taken_again.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

namespace faultline {
namespace {

struct Holder {
  bool writes = false;
  int again = 0;  // how often it took the lock besides

  // Whether the op, which is ok, takes the lock again or gives that back.
  bool sees_again(const Op& op) {
    const std::string_view f = op.f.name();
    if (f.starts_with("acquire")) {
      again += writes ? 1 : 0;
      return std::exchange(writes, writes || f == "acquire-write");
    }
    // A writer that goes on as a reader releases the write lock first.
    if (again > 0 && !(writes && f == "release-write")) return again-- > 0;
    writes = false;
    return false;
  }
};

}  // namespace

std::optional<OtherReading> locks_taken_again(const RecordedHistory& history,
                                              std::string_view model) {
  if (model != "read-write-lock" || !history.clients_are_told) return std::nullopt;
  std::map<std::pair<Process, Value>, Holder> holders;
  std::vector<bool> is_again(history.ops.size());
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    is_again[i] = holders[{op.process, op.key}].sees_again(op);
  }
  if (std::ranges::count(is_again, true) == 0) return std::nullopt;
  OtherReading other{history, "if whoever has the lock to write may take it again",
                     "if it may not, say --model read-write-lock"};
  forget_endings(other.history.ops, [&](std::size_t i) { return is_again[i]; });
  return other;
}

}  // namespace faultline
