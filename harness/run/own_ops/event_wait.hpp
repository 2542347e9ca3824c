// Waiting for an event: an op of the controller that ends when something has
// happened to a node, so that the fault after it strikes while not everybody has coped with it.
// Left to chance, few faults would: it is over in milliseconds. An event is that another node leads
// (kAwaitElection), or a line of a node's log (kAwaitEvent), as log_event() names it. Nobody has to
// know those names: what has seldom happened in a run is worth a fault.
#pragma once

#include <memory>
#include <optional>

#include "harness/core/environment.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/target.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// The value of kAwaitElection is how long it goes on after the election, in nanoseconds; that of
// kAwaitEvent [event, how long]. The event is a name, or a number, 32: until then there were 32
// times as many others, or more. What came of it is [name, how long, "n3"], which may be asked for,
// too.
Op draw_election_wait(Rng& rng);
Op draw_event_wait(Rng& rng);       // for what has seldom happened
Op draw_next_event_wait(Rng& rng);  // for anything but what happens all the time

// An election among real programs mostly takes no longer: a follower of etcd waits for 1 to 2 s.
inline constexpr Duration kProgramElection = 1'500 * kMillisecond;

// How long a wait lasts at most, if nothing happens.
struct WaitLimits {
  Duration election;  // nor does any wait go on longer after what it waited for
  Duration event;
  // Programs are real: a node takes its time for what breaks nothing, such as a restart or work on
  // its data. That is an event, too, without being waited for.
  bool is_slow = false;
};

// Adds these operations, that for events only where logs are heard. From the end of kAwaitEvent to
// that of the next fault, `place` has the node of the event. The environment and the target must
// outlive the table.
void add_event_waits(OwnOps& ops, Environment& environment, Target& target,
                     const WaitLimits& limits, std::shared_ptr<std::optional<NodeId>> place);

}  // namespace faultline
