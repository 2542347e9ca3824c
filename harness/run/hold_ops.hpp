// Turns the holds that a history records into the ops that ask for them again. Pure functions.
#pragma once

#include <vector>

#include "harness/core/hold.hpp"

namespace faultline {

// Takes the invocations of a history, and replaces those that start or ask for holds by one op for
// each thread that was held. The new ops come first, whatever their times.
std::vector<Op> with_holds_as_hit(const History& history, std::vector<Op> ops);

// Returns when the thread was held for which with_holds_as_hit() has made this op. No two threads
// are held in the same microsecond. Returns nullopt for an op that is not a hold.
std::optional<Time> time_of_hold(const Op& op);

}  // namespace faultline
