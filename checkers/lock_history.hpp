// What clients did to locks: acquire and release, key by key, for the checkers of locks. The owner
// is the process. Plain values; any thread.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/linearizability/partition.hpp"
#include "harness/core/op.hpp"

namespace faultline {

// By invocation: that of the first op of the process from there on that ended in info, or never,
// after which the process is gone, and with it what it had; kOpen: none.
std::vector<std::uint32_t> partings(const History& history);

struct LockOperation {
  Operation operation;
  Process process = 0;
  bool acquires = false;
  OpType outcome = OpType::info;  // of an open one, too
  bool not_held = false;          // a release that failed because the lock was not the process's
  bool is_taken = false;          // an acquire that failed because the lock was held
  Value token;                    // what an acquire that succeeded returned
  // From here on the process may hold nothing any more: its next op of unknown outcome, of
  // whichever lock, was invoked, after which it is gone.
  std::uint32_t gone = Operation::kOpen;
};

// An invocation or a completion.
struct LockEvent {
  std::uint32_t at = 0;  // position in the history
  const LockOperation* of = nullptr;
  bool completes = false;
};

struct LockHistory {
  Value key;
  std::vector<LockOperation> operations;
  std::vector<LockEvent> events() const;  // in the order of the history; they point into this
  std::int64_t acquired() const;          // how many acquires succeeded
};

// The keys in the order in which they first appear. The error names an op that is neither acquire
// nor release.
OpResult<std::vector<LockHistory>> read_locks(const History& history);

}  // namespace faultline
