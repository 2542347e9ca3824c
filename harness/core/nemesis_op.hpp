// Names the operations of the nemesis's process: faults and their healing, waits, and marks of the
// controller. Code that shows or counts them asks here what they are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/lost_change.hpp"
#include "harness/core/op.hpp"

namespace faultline {

// Those that break nothing: two wait, until another node leads or something happens to a node, one
// has another node lead, one asks all nodes what they hold (see ContentsMark).
inline const Symbol kAwaitElection = Symbol::of("await-election");
inline const Symbol kAwaitEvent = Symbol::of("await-event");
inline const Symbol kHandOver = Symbol::of("hand-over");
inline const Symbol kCompare = Symbol::of("compare-nodes");
// These wait for nodes that are starting, and for the node that was replaced last. They have an
// error if a node is still not ready when they end.
inline const Symbol kAwaitReady = Symbol::of("await-ready");
inline const Symbol kAwaitUpgrade = Symbol::of("await-upgrade");

// The controller's mark, after f::kHealed: when the cluster was asked at last for an op whose
// client had to start first.
inline const Symbol kAsked = Symbol::of("asked");

// The controller's mark: nodes broke a promise, and how; see BrokenPromise. Its value is both.
inline const Symbol kBrokenPromise = Symbol::of("broken-promise");

// The controller's mark, in real time: programs of the run had to wait for a processor, as the
// machine had too few for all that ran on it.
inline const Symbol kStarved = Symbol::of("starved");

// The controller's mark: a node's power failed, and it lost writes that it had not synced.
inline const Symbol kLostWrites = Symbol::of("lost-writes");

// Returns whether `f` marks something that was only observed, such as a new leader or a broken
// rule.
bool is_mark(Symbol f);

// Whether an op of the nemesis with that function is no mark and breaks or mends something.
bool is_fault_or_cure(Symbol f);

// Whether a completion is that of a fault or a cure that was done, or may have been: it has no
// error, or an unconfirmed one (op_error.hpp).
bool is_fault_or_cure(const Op& completion);

// The value of f::kLeader: the name of the node that leads, and its term if that is known. In a
// history it is "n1" or ["n1", 3].
struct LeaderMark {
  std::string node;
  std::optional<std::uint64_t> term;

  Value value() const;
  // Reads the value of any mark. A value of another form is taken for the node's name, as it is
  // printed.
  static LeaderMark of(const Value& value);
  std::string text() const;  // "n1", "n1, term 3"
};

// The value of kAsked. In a history it is [12, 31500000000], or [12] if the client never sent a
// request.
struct AskedMark {
  Process process = 0;  // whose op it is: the one that it has open
  Time since = kNever;

  Value value() const;
  static std::optional<AskedMark> of(const Op& op);  // nothing: it is no such mark
};

// The value of kStarved. In a history it is [31000000000, 32000000000, 700000000].
struct StarvedMark {
  Time from = 0;
  Time to = 0;
  Duration waited = 0;  // in that time, the program that waited longest, but no more than that

  Value value() const { return Value::List{from, to, waited}; }
  static std::optional<StarvedMark> of(const Op& op);  // nothing: it is no such mark
};

// The value of kLostWrites. In a history it is ["n1", 3], followed by a list of the changes if they
// are known.
struct LostWritesMark {
  std::string node;
  std::int64_t count = 0;
  std::vector<LostChange> changes = {};

  Value value() const;
  static std::optional<LostWritesMark> of(const Op& op);  // nothing: it is no such mark
  std::string summary() const;                            // "n1 lost 3 unsynced writes"
  std::string text() const;                  // "n1 lost 3 unsynced writes: 512 bytes of log"
  bool is_of(std::string_view fault) const;  // whether that ended the node: "kill n1 n2"
};

// The data that a node holds, as the completion of kCompare has it. It lists each node that was
// asked at the end, or two nodes that held different data at one position.
struct ContentsMark {
  std::string node;
  std::string part;                      // of the data; see Contents
  std::optional<std::int64_t> position;  // how many changes are in it
  std::string data;                      // the same text for the same data, and another for other

  Value value() const;  // ["n1", "", 118, "k7=3"]; nil for no position
  // Reads the value of a completion of kCompare. Returns nullopt for any other operation.
  static std::optional<std::vector<ContentsMark>> all_of(const Op& op);
};

// How many led one after the other, whatever their terms: the same node again is no other leader.
class LeaderCount {
 public:
  void see(const Value& mark);  // that of f::kLeader, once each
  std::int64_t count() const { return count_; }

 private:
  std::string last_;
  std::int64_t count_ = 0;
};

// Where an op of the nemesis, or a mark, begins and ends in a history.
struct NemesisOp {
  std::size_t invocation = 0;
  std::optional<std::size_t> completion;  // nothing: the history has none
};

// In the order of their invocations. Recorders write an invocation as invoke (ours) or as info
// (Jepsen's); so of the same function every second event is a completion.
std::vector<NemesisOp> nemesis_ops(const History& history);

}  // namespace faultline
