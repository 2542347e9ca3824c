// lease: is a service found as long as it lives, and gone when it is dead? (Service discovery,
// on leases.)
//
// `register` of [id seconds] makes a service known that lives for so long, and as long again
// from every `renew` of the same process on, which fails once it is gone. Every id is registered
// once. `discover` returns the ids of the services that live. Then this follows, and nothing
// else is demanded:
//
// * Whatever is found was registered: not by a register that failed, nor before it was invoked.
// * From the end of its register on a service is found for its seconds, counted from the
//   invocation of that, or of the last renewal that succeeded. In that time no renewal fails with
//   `gone`. After it one may, while the service is still found: etcd refuses to renew an expired
//   lease before it has deleted its keys.
// * Who was gone does not come back: when a discover that was invoked after the register's end
//   has not found it, no later one does.
// * When everything is healed, a service that nobody renews any more is gone after its seconds
//   and a bound. Before, it may live longer: a new leader gives every lease its whole time anew.
//
// A register of unknown outcome may be found, or not. Stateless; any thread.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// Unknown if nobody found a service, if the history has no times, or for a history of anything
// else. Facts: keys (groups), services (that were registered), discovers (that succeeded),
// invalid_keys, failing_op. Text: the events that show the first violation. Costs O(services *
// discovers).
std::unique_ptr<Checker> make_lease(Duration bound);

}  // namespace faultline
