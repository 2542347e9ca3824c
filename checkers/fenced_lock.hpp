// fenced-lock: does every grant of a lock come with a greater token than all grants before? Then
// what the lock protects can refuse a client whose lock was lost while it was away (Kleppmann, How
// to do distributed locking, 2016); so two may well believe to hold it at once, which the checker
// of plain locks forbids.
//
// A grant is before another in real time if its acquire returned before the other's was invoked.
// Two at the same time may have their tokens in either order, but never the same one. What a holder
// that acquires again is given is the grant that it has. An acquire of unknown outcome may have
// used up a token, or not. Refusals must be true, too (lock_refusals.hpp). Stateless; any thread.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"

namespace faultline {

// Unknown if an acquire succeeded without a token, if none succeeded, or for a history of anything
// but acquire and release. Facts: keys, acquires (that succeeded), invalid_keys, failing_op. Text:
// the events that show the first violation. Costs O(n log n).
std::unique_ptr<Checker> make_fenced_lock();

}  // namespace faultline
