// Judges what the refusals of a lock say about it, for both checkers of locks. A pure function.
#pragma once

#include <optional>

#include "checkers/findings.hpp"
#include "checkers/lock_history.hpp"

namespace faultline {

// Returns the first of these violations, or nullopt:
// * An acquire failed with `taken`, although nobody can have held the lock or was asking for it.
// * A release succeeded after `not-held`, although its process has not acquired the lock since.
// A lock may stay taken for ever after an unknown outcome, after an acquire that failed with
// another error, and after its holder has heard `not-held`, as with Consul's lock delay.
std::optional<Violation> find_wrong_refusal(const LockHistory& lock);

}  // namespace faultline
