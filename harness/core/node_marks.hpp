// The controller's marks about the health of a single node. Each has its one writer and its one
// reader here. A mark is in the history twice, as an invocation and as a completion, and the
// readers take only the completion. Plain values; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/tools/exit_status.hpp"

namespace faultline {

inline const Symbol kNodeDown = Symbol::of("node-down");
inline const Symbol kTermFell = Symbol::of("term-fell");

// The value of f::kDied: a node's program ended by itself. In a history it is
// ["n2", "exited with status 1"].
struct DeathMark {
  std::string node;
  std::string how;

  Value value() const { return Value::List{node, how}; }
  static std::optional<DeathMark> of(const Op& op);  // returns nullopt for any other op
  // Returns nullopt if nobody knows how the program ended, as when its container was removed.
  std::optional<ProgramEnd> end() const { return ProgramEnd::of(how); }
};

// The value of kNodeDown: all faults were healed, and the node did not become ready. In a history
// it is ["n2", "it has not printed 'up'", 31000000000, ["raft.db"]].
struct DownMark {
  std::string node;
  // Why a node that runs is not ready. It is empty if the node's program keeps ending.
  std::string why;
  Time since = 0;                       // when the controller began to wait for it
  std::vector<std::string> lost_files;  // that lost writes in a power failure, the latest first

  Value value() const;
  static std::optional<DownMark> of(const Op& op);  // returns nullopt for any other op
};

// The value of kTermFell: a node reported a lower term than it had reported before. In a history it
// is ["n2", 7, 5, 12000000000].
struct FallenTermMark {
  std::string node;
  std::int64_t from = 0;
  std::int64_t to = 0;
  Time since = 0;  // when it first reported the higher term

  Value value() const { return Value::List{node, from, to, since}; }
  static std::optional<FallenTermMark> of(const Op& op);  // returns nullopt for any other op
};

}  // namespace faultline
