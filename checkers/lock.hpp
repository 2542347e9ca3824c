// lock: does at most one client hold a lock at a time, as the clients see it? From the moment an
// acquire has returned until it asks to release, a process counts on having the lock to itself. No
// two may do so at once, and a release may succeed only for who holds it.
//
// This is linearizability with respect to the model reentrant-mutex: if those spans do not overlap,
// every acquire can take effect as it returns and every release as it is invoked; if two do, no
// moments will do. An acquire or a release of unknown outcome forbids nothing: the first may never
// have happened, and the second is past its span. More is allowed than by the model in one respect:
// a lock may be lost (a lease runs out), if its holder is told by a failed release (not-held) or is
// gone; but not while it counts on it. Refusals must be true, too (lock_refusals.hpp).
// Stateless; any thread.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"

namespace faultline {

// Unknown if no acquire succeeded, or for a history of anything but acquire and release. Facts:
// keys, acquires (that succeeded), lost, invalid_keys, failing_op. Text: the events that show the
// first violation. Costs O(n log n).
std::unique_ptr<Checker> make_lock();

}  // namespace faultline
