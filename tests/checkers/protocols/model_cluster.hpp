// ModelCluster: the network of a small model of Raft or Paxos. It loses, duplicates and reorders
// messages, cuts off and restarts nodes, and shows all that to the protocol's check. One thread.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "checkers/protocols/protocols.hpp"
#include "harness/core/rng.hpp"

namespace faultline::protocols {

struct ModelSetup {
  int nodes = 3;
  bool pairs_replies = true;
  std::uint64_t run = 0;  // It selects the random numbers, and with them the variants of a model.
  bool changes_members = false;       // Only the model of Raft can.
  ProtocolCheck* listener = nullptr;  // It is told of all events, as the check is.
};

struct ModelOutcome {
  ProtocolReport report;
  // This is what a comparison of all pairs of messages has found, such as "two leaders".
  std::set<std::string> harms = {};
  std::size_t committed = 0;  // So many entries or values were announced.

  bool has_breach_of(std::string_view rule) const;
  std::string text() const;
};

class ModelCluster {
 public:
  ModelCluster(Protocol protocol, const ModelSetup& setup);
  virtual ~ModelCluster() = default;

  ModelOutcome run();

 protected:
  using Entry = ProtocolMessage::Entry;
  // The receiver reads the packet itself. The check sees only `shown`, which may say less.
  struct Packet : SentMessage {
    MessagePtr shown = {};
    std::vector<Entry> committed = {};  // The message announces these, by the sender's true state.
  };

  virtual void receive(const Packet& packet) = 0;
  virtual void time_out(NodeId node) = 0;
  virtual void work(NodeId node) = 0;
  virtual void restart(NodeId node) = 0;

  // A thread may send the packet later, unless its node restarts first.
  Packet& post(NodeId from, NodeId to, const ProtocolMessage& content);
  Packet& answer(const Packet& request, ProtocolMessage reply);
  void broadcast(NodeId from, const ProtocolMessage& content);
  NodeId other_than(NodeId node);
  std::uint64_t new_command() { return ++commands_; }
  int majority() const { return nodes_ / 2 + 1; }

  const int nodes_;
  Rng rng_;

 private:
  void step();
  void send_posted();
  void deliver_one();
  ModelOutcome outcome() const;

  const bool pairs_replies_;
  const bool sends_late_;
  const std::unique_ptr<ProtocolCheck> check_;
  ProtocolCheck* const listener_;
  Time now_ = 0;
  std::uint64_t commands_ = 0;
  std::uint64_t cut_off_ = 0;  // These nodes reach only each other. It has a bit for each.
  std::vector<Packet> posted_;
  std::vector<Packet> sent_;
  std::vector<std::size_t> in_flight_;  // positions in sent_
};

}  // namespace faultline::protocols
