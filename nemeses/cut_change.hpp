// The shape and the value of the op cut-and-change; see membership.hpp. Pure functions.
#pragma once

#include <string>

#include "harness/core/target.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {

// Returns the nodes that are cut off with the leader, which comes first: the largest minority of
// the voters. A `member` that is to be added is with them, and one that is to be removed is not, so
// the change brings them as close to a quorum as it can.
Nodes leaders_side(NodeId leader, MembershipPower::Change change, NodeId member, Nodes voters);

// Returns what is wrong with the op's value in a cluster of `size` nodes, or an empty text.
std::string objection_to_cut(const Value& value, int size);

}  // namespace faultline
