// PaxosNode's messages in the neutral form, as somebody would read them who listens on the wire.
#include <functional>
#include <string_view>

#include "harness/core/protocol/protocol_message.hpp"
#include "targets/paxos/paxos_node.hpp"

namespace faultline::paxos {
namespace {

std::int64_t slot_number(Slot slot) {
  return static_cast<std::int64_t>(slot);
}

std::int64_t ballot_number(Ballot ballot) {
  return ballot_of(static_cast<std::int64_t>(ballot.round), ballot.node + 1);
}

struct NeutralWriter {
  ProtocolMessage& out;

  void begin(MessageKind kind, Ballot ballot, bool is_ok = false) const {
    out.kind = kind;
    out.term = ballot_number(ballot);
    out.is_ok = is_ok;
  }
  void add(Slot slot, Ballot ballot, std::string_view value) const {
    out.entries.push_back({slot_number(slot), ballot_number(ballot),
                           std::hash<std::string_view>()(value), is_configuration(value)});
  }

  void operator()(const Suspect& /*m*/) const { out.kind = MessageKind::pre_vote; }
  void operator()(const SuspectReply& m) const {
    begin(MessageKind::pre_vote_reply, m.promised, m.agreed);
  }
  void operator()(const Prepare& m) const {
    begin(MessageKind::prepare, m.ballot);
    out.index = slot_number(m.first);
  }
  void operator()(const Promise& m) const {
    begin(MessageKind::prepare_reply, m.ballot, true);
    out.lists_values = true;
    for (const auto& [slot, proposal] : m.accepted) add(slot, proposal.ballot, proposal.value);
  }
  void operator()(const Preempted& m) const { begin(MessageKind::accept_reply, m.promised); }
  void operator()(const Accept& m) const {
    begin(MessageKind::accept, m.ballot);
    out.commit = slot_number(m.chosen);
    Slot slot = m.first;
    for (const Bytes& value : m.values) add(slot++, m.ballot, value);
  }
  void operator()(const Accepted& m) const { begin(MessageKind::accept_reply, m.ballot, true); }
  void operator()(const Chosen& m) const {
    out.kind = MessageKind::chosen;
    Slot slot = m.first;
    for (const Proposal& proposal : m.proposals) add(slot++, proposal.ballot, proposal.value);
  }
  // No rule is about requests to learn, snapshots and handovers.
  template <class Other>
  void operator()(const Other& /*m*/) const {}
};

}  // namespace

void PaxosNode::read_message(std::string_view message, ProtocolMessage& neutral) const {
  if (const Result<Message> decoded = decode_message(message))
    std::visit(NeutralWriter{neutral}, *decoded);
}

}  // namespace faultline::paxos
