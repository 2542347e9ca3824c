#include "checkers/protocols/protocols.hpp"

#include "checkers/protocols/paxos_judge.hpp"
#include "checkers/protocols/raft_judge.hpp"

namespace faultline {
namespace {

std::unique_ptr<protocols::MessageJudge> make_message_judge(Protocol protocol, int nodes) {
  if (protocol == Protocol::raft) return std::make_unique<protocols::RaftJudge>(nodes);
  return std::make_unique<protocols::PaxosJudge>(nodes);
}

}  // namespace

std::unique_ptr<ProtocolCheck> make_protocol_check(Protocol protocol, int nodes) {
  return make_message_judge(protocol, nodes);
}

std::unique_ptr<ProtocolCheck> make_check_of_voters(Protocol protocol, int nodes) {
  auto judge = make_message_judge(protocol, nodes);
  judge->assume_that_all_vote();
  return judge;
}

}  // namespace faultline
