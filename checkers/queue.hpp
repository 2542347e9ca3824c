// queue: does all that is put into a queue come out, and nothing else? Each key is a queue of its
// own, each element is enqueued once, and the order does not matter (after jepsen.checker's
// total-queue). Stateless; any thread.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"

namespace faultline {

// What is promised of an element that came out: that it does not again, or only that it does once
// or more, as with message brokers that give it to somebody else if an acknowledgement is late.
enum class QueuePromise : std::uint8_t { exactly_once, at_least_once };

// Invalid if
//   thin air    a dequeue returned what nobody enqueued, or only later, or by an enqueue that
//               failed;
//   duplicated  two dequeues returned the same element: if it was to be delivered exactly once;
//   lost        after a completed drain more acknowledged elements have not come out than dequeues
//               of unknown outcome may have taken;
//   refused     a dequeue failed with `empty`, although at each moment of it the queue held more
//               elements than dequeues of unknown outcome may have taken: only with `exactly_once`.
// A queue is drained if a dequeue found it empty (it failed with `empty`, or returned nothing) that
// began after the mark f::kHealed and when every acknowledged enqueue was done. Unknown if elements
// are missing without that, or if nothing was enqueued.
// Facts: delivery, keys, drained (keys), enqueued, dequeued, unknown_dequeues, duplicated (times
// that an element came again), missing, lost (those that no such dequeue can have taken),
// invalid_keys. Text: the events that show the first violation.
std::unique_ptr<Checker> make_queue(QueuePromise promise = QueuePromise::exactly_once);

}  // namespace faultline
