// Looks for the cause of a violation among the changes that failed. A store that reports a failure
// and yet writes, perhaps on some members only, is first caught by other operations, whose
// revisions no longer fit together. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/store/dating.hpp"
#include "checkers/store/records.hpp"

namespace faultline::revisions {

struct FailedWrite {
  Operation change;
  // The first answer that shows a value which only this change put. Without one it is a suspect.
  std::optional<Sight> sight;
};

// Returns the first change that failed and yet wrote, of those that were invoked before the event
// at `end`. `records` may go on after that. If nobody saw such a write, it returns the last
// transaction with a write that failed at a read of another revision: it may have been half done.
std::optional<FailedWrite> find_failed_write(const History& history, const Records& records,
                                             std::uint32_t end);

// Adds the change to what is shown of the violation. Returns the name of the fact that is to have
// its position, "failed_write" or "suspected_write", or an empty text if it is not shown.
std::string_view blame(const History& history, const FailedWrite& failed, Violation& violation);

}  // namespace faultline::revisions
