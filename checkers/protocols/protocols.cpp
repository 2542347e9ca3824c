#include "checkers/protocols/protocols.hpp"

#include "checkers/protocols/paxos_judge.hpp"
#include "checkers/protocols/raft_judge.hpp"

namespace faultline {

std::unique_ptr<ProtocolCheck> make_protocol_check(Protocol protocol, int nodes) {
  if (protocol == Protocol::raft) return std::make_unique<protocols::RaftJudge>(nodes);
  return std::make_unique<protocols::PaxosJudge>(nodes);
}

}  // namespace faultline
