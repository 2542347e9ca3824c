// GroupChecks: gives the messages of each group of Raft or Paxos to a check of its own. Most
// systems have one group, whose name is empty. One thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/messages/reply_pairs.hpp"

namespace faultline::messages {

using MakeCheck = std::function<std::unique_ptr<ProtocolCheck>()>;

class GroupChecks {
 public:
  explicit GroupChecks(MakeCheck make_check) : make_check_(std::move(make_check)) {}

  // These are called as those of a ProtocolCheck are.
  void see_sent(const ReadPtr& message);
  void see_arrived(const ReadPtr& message);
  void see_start(NodeId node);
  ProtocolReport report() const;

 private:
  ProtocolCheck& check_of(const std::string& group);

  const MakeCheck make_check_;
  std::map<std::string, std::unique_ptr<ProtocolCheck>> checks_;
  // This has the first message outside of the protocol that has reached each node.
  std::map<NodeId, SentMessage> others_;
};

}  // namespace faultline::messages
