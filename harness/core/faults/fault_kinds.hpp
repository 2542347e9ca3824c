// The kinds of faults as a history has them: the functions that inject and heal each one, what it
// can do to a correct system, and for how long it was in force. A fault excuses only what it can
// cause, so the verdict depends on this table. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline {

// The op of the nemesis `membership` that also cuts links while it lasts.
inline const Symbol kCutAndChange = Symbol::of("cut-and-change");

struct FaultKind {
  std::string_view name;    // of its nemesis
  std::string_view strike;  // the function after which something stays broken,
  std::string_view cure;    // and the one that heals it
  // The functions of faults that are over when their operation ends.
  std::vector<std::string_view> blows;
  // Nodes may lose touch with each other, or their trust in a clock or a disk. Many programs exit
  // then by design.
  bool disturbs_nodes = false;
  // It drops packets between nodes, so that TCP waits longer and longer before it sends again.
  bool drops_packets = false;
  bool starts_nodes = false;  // its ops may start the programs of the nodes that they name
  bool is_own = false;        // only some target has it
  // Its strike takes the nodes that it names out of the cluster: they are silent, or they are down.
  enum class Absence : std::uint8_t { none, silent, down };
  Absence absence = Absence::none;
};

// Returns one entry for each built-in nemesis.
std::span<const FaultKind> fault_kinds();
// Returns the kind of a target's own fault. Its functions are inject:NAME and heal:NAME, and
// run:NAME if it needs no healing, so a history can be judged without the target. Any thread.
const FaultKind& own_fault_kind(std::string_view name);
// Returns the kind that has this function, or null if none has.
const FaultKind* fault_kind_of(Symbol f);
bool is_cure(Symbol f);
// Returns `none` unless the function is the strike of its kind.
FaultKind::Absence absence_after(Symbol f);
// Returns the nodes whose programs a completed operation has ended, and left down.
std::set<std::string> nodes_taken_down(const Op& done);

// A fault that was injected, or may have been.
struct FaultPeriod {
  const FaultKind* kind = nullptr;  // null in a history that somebody else recorded
  std::size_t invocation = 0;       // its position in the history
  std::optional<std::size_t> completion;
  Time from = 0;     // of the invocation, since it may have struck at once
  Time to = kNever;  // of the completion that healed it
};

// Returns the faults in the order in which they began. Those that did nothing are left out.
std::vector<FaultPeriod> fault_periods(const History& history);

// Returns the nodes in a value such as "n1 n2", or "n1=2000 n2=500".
std::set<std::string> nodes_in(const Value& value);

// Returns the time until which a connection between nodes may still be silent because of the faults
// that were healed by `now`. TCP doubles its wait after each lost packet, up to two minutes, so
// after a cut of 13 s it may send nothing for another 13 s. Many programs do the same with their
// own retries, so that much is allowed even if TCP does not back off.
Time end_of_back_off(std::span<const FaultPeriod> faults, Time now, bool tcp_backs_off = true);

}  // namespace faultline
