// Judges what the refusals of a lock say about it, for both checkers of locks. A pure function.
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/findings.hpp"
#include "checkers/lock_history.hpp"

namespace faultline {

// What becomes of a lock whose holder's release fails with `not-held`.
enum class LostLock : std::uint8_t {
  is_free,
  may_stay_taken,  // An expired lock may be withheld from others, as with Consul's lock delay.
};

// Returns the first of these violations, or nullopt:
// * An acquire failed with `taken`, although nobody can have held the lock or was asking for it.
// * A release succeeded after `not-held`, although its process has not acquired the lock since.
// A lock may stay taken for ever after an acquire or a release of unknown outcome.
std::optional<Violation> find_wrong_refusal(const LockHistory& lock, LostLock lost);

}  // namespace faultline
