// The requests of Raft for an Exchange. A position in a log is written as {term, index}.
#pragma once

#include "checkers/protocols/log_tree.hpp"
#include "tests/checkers/protocols/exchange.hpp"

namespace faultline::protocols {

inline ProtocolMessage request_at(MessageKind kind, std::int64_t term, LogPosition position) {
  return {.kind = kind, .term = term, .index = position.index, .log_term = position.term};
}
inline ProtocolMessage vote(std::int64_t term, LogPosition last = {}) {
  return request_at(MessageKind::vote, term, last);
}
inline ProtocolMessage pre_vote(std::int64_t term, LogPosition last = {}) {
  return request_at(MessageKind::pre_vote, term, last);
}
inline ProtocolMessage snapshot(std::int64_t term, LogPosition last) {
  return request_at(MessageKind::snapshot, term, last);
}
inline ProtocolMessage append(std::int64_t term, LogPosition previous = {},
                              const std::vector<std::int64_t>& entry_terms = {},
                              std::int64_t commit = 0) {
  ProtocolMessage message = request_at(MessageKind::append, term, previous);
  message.commit = commit;
  for (const std::int64_t one : entry_terms) message.entries.push_back({++previous.index, one});
  return message;
}
// Returns a reply that says yes, and has to be understood without its request.
inline ProtocolMessage lone_yes(MessageKind request, std::int64_t term,
                                std::int64_t match = kUnknown) {
  return {.kind = reply_to(request), .is_ok = true, .term = term, .index = match};
}

// The candidate asks all other nodes, but its requests reach only the voters. Returns the last one.
inline MessagePtr elect(Exchange& exchange, NodeId candidate, const ProtocolMessage& request,
                        const std::vector<NodeId>& voters, int nodes = 3) {
  for (NodeId node = 0; node < nodes; ++node) {
    if (node != candidate && std::ranges::count(voters, node) == 0)
      exchange.send(candidate, node, request);
  }
  MessagePtr last;
  for (const NodeId node : voters) last = exchange.agree(candidate, node, request)->request;
  return last;
}

}  // namespace faultline::protocols
