// Says for how long each fault of a history was in force. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/op.hpp"

namespace faultline {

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

// Returns the time until which a connection between nodes may still be silent because of the faults
// that were healed by `now`. TCP doubles its wait after each lost packet, up to two minutes, so
// after a cut of 13 s it may send nothing for another 13 s. Many programs do the same with their
// own retries, so that much is allowed even if TCP does not back off.
Time end_of_back_off(std::span<const FaultPeriod> faults, Time now, bool tcp_backs_off = true);

}  // namespace faultline
