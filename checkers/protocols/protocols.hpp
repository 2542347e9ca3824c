// The checks of the safety rules of Raft and of Multi-Paxos. README.md says why they are sound.
#pragma once

#include <memory>

#include "harness/core/protocol/protocol_check.hpp"

namespace faultline {

// The check takes messages between the first `nodes` nodes. It judges at most 64, and otherwise
// reports that as a problem.
std::unique_ptr<ProtocolCheck> make_protocol_check(Protocol protocol, int nodes);
// Makes a check for a cluster in which all nodes are known to vote. It needs no election to judge
// a commit.
std::unique_ptr<ProtocolCheck> make_check_of_voters(Protocol protocol, int nodes);

}  // namespace faultline
