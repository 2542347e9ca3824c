// MessageJudge: the part that the checks of Raft and of Paxos share. It orders the events, finds
// out who votes, keeps the breaches, and notices if a kind of message is missing. One thread.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "checkers/protocols/situations.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/protocol/rules.hpp"

namespace faultline::protocols {

inline constexpr std::int64_t kUnknown = ProtocolMessage::kUnknown;

using NodeMask = std::uint64_t;
inline NodeMask mask_of(NodeId node) {
  return NodeMask{1} << static_cast<unsigned>(node);
}

// Remembers when the term or the ballot of a node has risen.
class RisingTerm {
 public:
  struct Rise {
    std::int64_t term;
    MessagePtr message;
  };

  void see(std::int64_t term, const MessagePtr& message) {
    if (rises_.empty() || term > rises_.back().term) rises_.push_back({term, message});
  }
  bool is_empty() const { return rises_.empty(); }
  // Returns a rise above `term` that was sent before the event with that order, or null.
  const Rise* above(std::int64_t term, std::uint64_t order) const;

 private:
  std::vector<Rise> rises_;
};

// Says who has first sent an entry or a value. It is much smaller than the message.
struct FirstSighting {
  std::uint64_t digest = 0;
  Time sent = 0;
  NodeId from = 0;
  NodeId to = 0;

  // Returns a message of that kind which has only this entry.
  SentMessage as_message(MessageKind kind, ProtocolMessage::Entry entry) const;
};

class MessageJudge : public ProtocolCheck {
 public:
  static constexpr int kMaxNodes = 64;

  MessageJudge(Protocol protocol, int nodes);

  void assume_that_all_vote();

  void see_sent(const MessagePtr& message) final;
  void see_arrived(const MessagePtr& message) final;
  void see_start(NodeId node) final;
  ProtocolReport report() const final;

 protected:
  using Caveat = RuleBreach::Caveat;
  using Witnesses = std::initializer_list<const SentMessage*>;

  virtual void judge_sent(const MessagePtr& message) = 0;
  virtual void judge_arrived(const MessagePtr& message) = 0;  // only its first copy
  virtual void judge_start(NodeId /*node*/) {}
  virtual VoterRecord voter_record() const { return {}; }

  // Counts a comparison that could have shown a breach of the rule.
  void count(const ProtocolRule& rule) {
    const auto place = std::ranges::find(rule::kAll, &rule) - rule::kAll.begin();
    ++compared_.at(static_cast<std::size_t>(place));
  }
  // Notes a breach by the message that is being sent. Witnesses may be null.
  void flag(const ProtocolRule& rule, NodeId node, std::string sentence, Witnesses witnesses,
            Caveat caveat = Caveat::none, Time voters_since = 0);
  // Notes that the message which is being sent changes the members.
  void note_change() { members_changed_ = std::min(members_changed_, now_); }
  bool have_members_changed() const { return members_changed_ != kNever; }

  // Returns the order of an event before which the sender cannot have made the message. A thread
  // may send a message long after it was made.
  std::uint64_t made_after(const SentMessage& message) const;
  // The voters are those that the node has asked, and those of the first election. The true
  // majority may be larger, but not smaller, as long as no voter is removed.
  int voters_of(NodeId node) const { return std::popcount(voters_[index(node)]); }
  int majority_of(NodeId node) const { return voters_of(node) / 2 + 1; }
  // Returns whether the node leads without the consent of a majority, which includes its own.
  bool lacks_majority(NodeId leader, NodeMask consenting) const;

  int nodes() const { return nodes_; }
  static std::size_t index(NodeId node) { return static_cast<std::size_t>(node); }

 private:
  struct Noted {
    const ProtocolRule* rule;
    NodeId node;
    RuleBreach breach;
  };
  struct KindCount {
    std::int64_t sent = 0;
    std::int64_t arrived = 0;
    std::int64_t ok = 0;
  };

  void note_voters(const SentMessage& request);
  void note_leader(NodeId node);
  const KindCount& count_of(MessageKind kind) const;
  std::string missing_kind() const;

  const Protocol protocol_;
  const int nodes_;
  std::uint64_t order_ = 0;
  Time now_ = 0;
  std::vector<std::uint64_t> started_;  // by node: the order of its latest start
  std::vector<NodeMask> voters_;        // by node
  NodeMask leaders_ = 0;                // These have led at some time.
  VoterRecord::Period unelected_{kNever};  // Then no election had shown the first leader's voters.
  Time members_changed_ = kNever;
  std::array<KindCount, static_cast<std::size_t>(MessageKind::other) + 1> counts_{};
  std::array<std::int64_t, rule::kAll.size()> compared_{};
  std::vector<Noted> noted_;
  Situations situations_{protocol_, std::min(nodes_, kMaxNodes)};
};

}  // namespace faultline::protocols
