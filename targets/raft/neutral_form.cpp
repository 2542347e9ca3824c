// RaftNode's messages in the neutral form, as their sender means them.
#include <functional>
#include <string_view>

#include "harness/core/protocol/protocol_message.hpp"
#include "targets/raft/raft_node.hpp"
#include "targets/raft/wire_format.hpp"

namespace faultline::raft {
namespace {

std::int64_t signed_number(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

struct NeutralWriter {
  ProtocolMessage& out;

  void begin(MessageKind kind, Term term) const {
    out.kind = kind;
    out.term = signed_number(term);
  }
  void name_entry(Index index, Term term) const {
    out.index = signed_number(index);
    out.log_term = signed_number(term);
  }

  void operator()(const VoteRequest& m) const {
    begin(m.pre_vote ? MessageKind::pre_vote : MessageKind::vote, m.term);
    name_entry(m.last_index, m.last_term);
  }
  void operator()(const VoteReply& m) const {
    begin(m.pre_vote ? MessageKind::pre_vote_reply : MessageKind::vote_reply, m.term);
    out.is_ok = m.granted;
  }
  void operator()(const AppendRequest& m) const {
    begin(MessageKind::append, m.term);
    name_entry(m.previous_index, m.previous_term);
    out.commit = signed_number(m.commit);
    out.entries.reserve(m.entries.size());
    std::int64_t index = out.index;
    for (const Entry& entry : m.entries) {
      out.entries.push_back({++index, signed_number(entry.term),
                             std::hash<std::string_view>()(entry.command),
                             entry.configuration.has_value()});
    }
  }
  void operator()(const AppendReply& m) const {
    begin(MessageKind::append_reply, m.term);
    out.is_ok = m.success;
    if (m.success) out.index = signed_number(m.index);
  }
  void operator()(const InstallRequest& m) const {
    begin(MessageKind::snapshot, m.term);
    name_entry(m.snapshot.index, m.snapshot.term);
  }
  void operator()(const TimeoutNow& /*m*/) const {}
};

}  // namespace

void RaftNode::read_message(std::string_view message, ProtocolMessage& neutral) const {
  if (const Result<Message> decoded = from_wire(message, config_))
    std::visit(NeutralWriter{neutral}, *decoded);
}

}  // namespace faultline::raft
