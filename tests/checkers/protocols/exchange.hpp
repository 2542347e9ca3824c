// Exchange: shows messages that a test has scripted to the check of a protocol. One thread.
#pragma once

#include <fmt/format.h>

#include <string>
#include <vector>

#include "checkers/protocols/protocols.hpp"

namespace faultline::protocols {

inline constexpr NodeId kN1 = 0, kN2 = 1, kN3 = 2, kN4 = 3, kN5 = 4;

// Each is a line such as "two-votes by n2: 2 n2>n1, 4 n2>n3". The numbers are milliseconds.
using Breaches = std::vector<std::string>;

class Exchange {
 public:
  explicit Exchange(Protocol protocol, int nodes = 3)
      : check_(make_protocol_check(protocol, nodes)) {}

  // Sends a message that does not arrive by itself. Each one takes a millisecond.
  MessagePtr send(NodeId from, NodeId to, const ProtocolMessage& content,
                  const MessagePtr& request = nullptr) {
    now_ += kMillisecond;
    auto message = std::make_shared<SentMessage>(SentMessage{content, from, to, now_, request});
    check_->see_sent(message);
    return message;
  }
  MessagePtr arrive(const MessagePtr& message) {
    check_->see_arrived(message);
    return message;
  }
  MessagePtr deliver(NodeId from, NodeId to, const ProtocolMessage& content) {
    return arrive(send(from, to, content));
  }
  // Delivers a reply that is paired with the request. It takes the kind and the term from there.
  MessagePtr answer(const MessagePtr& request, ProtocolMessage reply) {
    reply.kind = reply_to(request->kind);
    if (reply.term == ProtocolMessage::kUnknown) reply.term = request->term;
    return arrive(send(request->to, request->from, reply, request));
  }
  // Both deliver a request and its reply, and return the reply.
  MessagePtr agree(NodeId from, NodeId to, const ProtocolMessage& request) {
    return answer(deliver(from, to, request), {.is_ok = true});
  }
  MessagePtr refuse(NodeId from, NodeId to, const ProtocolMessage& request) {
    return answer(deliver(from, to, request), {});
  }
  void restart(NodeId node) { check_->see_start(node); }
  void wait(Duration time) { now_ += time; }

  ProtocolReport report() const { return check_->report(); }
  // Returns the breaches of one rule, or of all.
  Breaches breaches(std::string_view rule = "") const {
    Breaches lines;
    for (const RuleBreach& one : report().breaches) {
      if (rule.empty() || one.rule == rule) lines.push_back(line(one));
    }
    return lines;
  }

  static std::string line(const RuleBreach& breach) {
    std::string text = breach.rule + " by " + breach.node;
    for (const RuleBreach::Message& one : breach.messages) {
      text += fmt::format("{} {} {}>{}", &one == &breach.messages.front() ? ':' : ',',
                          one.sent / kMillisecond, one.from, one.to);
    }
    return text;
  }

 private:
  const std::unique_ptr<ProtocolCheck> check_;
  Time now_ = 0;
};

// Returns what Exchange::breaches() gives if that is the only breach.
inline Breaches only(const char* rule, NodeId node, const std::vector<MessagePtr>& witnesses) {
  RuleBreach breach{rule, node_name(node)};
  for (const MessagePtr& one : witnesses) {
    breach.messages.push_back({one->sent, node_name(one->from), node_name(one->to)});
  }
  return {Exchange::line(breach)};
}

}  // namespace faultline::protocols
