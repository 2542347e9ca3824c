// PaxosJudge: the safety rules of Paxos (Lamport 2001, section 2), as far as messages show them. A
// promise holds for all slots, as in Multi-Paxos, unless the prepares name single slots. One
// thread.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/protocols/message_judge.hpp"

namespace faultline::protocols {

class PaxosJudge final : public MessageJudge {
 public:
  explicit PaxosJudge(int nodes) : MessageJudge(Protocol::paxos, nodes), acks_(index(nodes)) {}

 private:
  struct Proposal {
    std::int64_t ballot = 0;
    FirstSighting first = {};
    NodeMask reached = 0;   // These may have accepted it,
    NodeMask accepted = 0;  // and these have said so.
  };
  struct Slot {
    boost::container::small_vector<Proposal, 1> proposals = {};
    FirstSighting chosen = {};          // Its digest is 0 until a node has announced the value.
    std::int64_t chosen_in = kUnknown;  // the ballot, if it is known
  };
  // This is the attempt of one node to lead a ballot.
  struct Attempt {
    MessagePtr prepare = {};
    std::vector<MessagePtr> promises = {};  // These have reached it, one of each acceptor.
    NodeMask promised = 0;
    std::int64_t last_reported = kUnknown;  // the highest slot in them
    std::int64_t announced = kUnknown;      // It has said that the slots before this are chosen.
    bool leads = false;
  };
  // The prepares and the accepts of a ballot have reached these nodes.
  struct Reach {
    NodeMask prepared = 0;
    NodeMask proposed = 0;
  };
  // The first part is the slot if each slot has its own ballots, and else kUnknown.
  using Ballot = std::pair<std::int64_t, std::int64_t>;

  void judge_sent(const MessagePtr& message) override;
  void judge_arrived(const MessagePtr& message) override;

  // These take a request, or a reply that names its own ballot and slots.
  Ballot ballot_in(const SentMessage& message) const;
  static const SentMessage& subject_of(const SentMessage& reply);
  // Returns null if the number is too far from those of the other slots.
  Slot* slot(std::int64_t number);
  static Proposal* proposal_in(Slot& in, std::int64_t ballot);

  bool is_consent(const SentMessage& reply) const;
  void note_promise(const MessagePtr& promise, Ballot ballot);
  void judge_acceptance(const MessagePtr& reply);
  void judge_ballot(const MessagePtr& reply);
  void judge_promise(const SentMessage& promise);
  void judge_leader(const MessagePtr& message, Attempt& attempt);
  void judge_proposal(const SentMessage& accept, const ProtocolMessage::Entry& entry,
                      const Attempt& attempt);
  void judge_choice(const SentMessage& accept, const ProtocolMessage::Entry& entry,
                    const Attempt& attempt);
  void judge_commit(const SentMessage& message, Attempt& attempt);
  void judge_chosen(const SentMessage& message, std::int64_t number, std::uint64_t digest,
                    std::int64_t ballot);
  void flag_replacement(const SentMessage& message, std::int64_t number, std::string_view verb);

  bool has_single_slots_ = false;
  std::map<std::pair<Ballot, NodeId>, Attempt> attempts_;
  std::map<Ballot, Reach> reach_;
  std::map<Ballot, MessagePtr> leaders_;                            // the first message of each
  std::map<std::pair<std::int64_t, NodeId>, RisingTerm> promised_;  // by slot, as in Ballot
  std::vector<std::map<std::int64_t, MessagePtr>> acks_;  // by node and ballot: its latest one
  std::deque<Slot> slots_;
  std::int64_t first_slot_ = 0;  // the number of slots_[0]
};

}  // namespace faultline::protocols
