#include "checkers/lock_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "harness/core/tools/utf8.hpp"

namespace faultline {

std::vector<std::uint32_t> partings(const History& history) {
  std::vector<std::uint32_t> all(history.size(), Operation::kOpen);
  boost::unordered_flat_map<Process, std::uint32_t> next;
  boost::unordered_flat_map<Process, OpType> ends;  // of the op that is to come
  for (std::size_t i = history.size(); i-- > 0;) {
    const Op& op = history[i];
    if (op.is_nemesis()) continue;
    if (op.type != OpType::invoke) {
      ends[op.process] = op.type;
      continue;
    }
    const auto end = ends.find(op.process);
    const bool is_known = end != ends.end() && end->second != OpType::info;
    if (end != ends.end()) ends.erase(end);
    if (!is_known) next[op.process] = static_cast<std::uint32_t>(i);
    if (const auto found = next.find(op.process); found != next.end()) all[i] = found->second;
  }
  return all;
}

std::vector<LockEvent> LockHistory::events() const {
  std::vector<LockEvent> all;
  for (const LockOperation& each : operations) {
    all.push_back({each.operation.invocation, &each, false});
    if (each.operation.completion != Operation::kOpen) {
      all.push_back({each.operation.completion, &each, true});
    }
  }
  std::ranges::sort(all, {}, &LockEvent::at);
  return all;
}

std::int64_t LockHistory::acquired() const {
  return std::ranges::count_if(operations, [](const LockOperation& each) {
    return each.acquires && each.outcome == OpType::ok;
  });
}

OpResult<std::vector<LockHistory>> read_locks(const History& history) {
  const Symbol acquire = Symbol::of("acquire");
  const Symbol release = Symbol::of("release");
  const Symbol not_held = Symbol::of("not-held");
  const Symbol taken = Symbol::of("taken");
  const auto partitions = split_by_key(history);
  if (!partitions) return partitions.error();
  const std::vector<std::uint32_t> gone = partings(history);
  std::vector<LockHistory> all;
  for (const Partition& partition : *partitions) {
    LockHistory& lock = all.emplace_back(LockHistory{partition.key, {}});
    for (const Operation& operation : partition.operations) {
      const Op& invoked = history[operation.invocation];
      if (invoked.f != acquire && invoked.f != release) {
        return OpError{operation.invocation, fmt::format("is a {}, expected acquire or release",
                                                         printable(invoked.f.name()))};
      }
      LockOperation& each = lock.operations.emplace_back();
      each.operation = operation;
      each.process = invoked.process;
      each.gone = gone[operation.invocation];
      each.acquires = invoked.f == acquire;
      if (operation.completion == Operation::kOpen) continue;
      const Op& completed = history[operation.completion];
      each.outcome = completed.type;
      each.not_held = completed.type == OpType::fail && completed.error == not_held;
      each.is_taken = completed.type == OpType::fail && completed.error == taken;
      if (each.acquires && completed.type == OpType::ok) each.token = completed.value;
    }
  }
  return all;
}

}  // namespace faultline
