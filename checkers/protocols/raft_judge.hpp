// RaftJudge: the safety rules of Raft (Ongaro 2014, chapter 3), as far as messages show them.
// raft_elections.cpp has the rules of terms and votes, and raft_replication.cpp those of the log.
// raft_voters.cpp counts the voters after a change of the members. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "checkers/protocols/log_tree.hpp"
#include "checkers/protocols/message_judge.hpp"

namespace faultline::protocols {

class RaftJudge final : public MessageJudge {
 public:
  explicit RaftJudge(int nodes)
      : MessageJudge(Protocol::raft, nodes), members_(index(nodes)), logs_(nodes) {}

 private:
  // A node has said in this message that it has the leader's log up to the index.
  struct Ack {
    std::int64_t index = kUnknown;
    MessagePtr message = {};
  };
  // This is what one node has done in one term.
  struct Part {
    MessagePtr candidacy = {};  // its latest request for votes
    Time stood_at = 0;          // Then it sent the first one.
    NodeMask addressed = 0;     // It has sent one to these nodes.
    NodeMask asked = 0;         // Such a request has reached these nodes,
    NodeMask granted = 0;       // and the votes of these have reached it.
    MessagePtr vote = {};       // It has given this one to another node.
    bool has_heard_leader = false;
    std::int64_t reach = kUnknown;     // The leader's messages to it have gone up to this index.
    std::int64_t credited = kUnknown;  // The leader may believe that it has so much.
    MessagePtr credited_by = {};
    Ack unfounded = {};  // It has seemed to acknowledge this entry, which had not reached it.
    Ack matched = {};
    Ack stored = {};          // This leaves out snapshots, which a node may store later.
    Ack stored_earlier = {};  // before its latest start
    // It has refused an entry that it had acknowledged so many times, from the first to the last.
    int refusals = 0;
    Time first_refusal = 0;
    std::uint64_t last_refusal = 0;
  };
  struct Term {
    std::int64_t number = 0;
    std::vector<Part> parts = {};  // by node
    MessagePtr first_of_leader = {};
    LogPosition last = {};          // The leader's log has at least this entry,
    MessagePtr last_shown_by = {};  // as this message shows.
    std::int64_t announced = kUnknown;
    bool has_later_log = false;  // Its leader has sent parts of a later leader's log in it.
    std::set<std::int64_t> changes = {};  // These entries of the term change the members.
    bool began_settled = false;           // Its leader stood after all changes had taken effect.
  };
  struct Member {
    RisingTerm durable;                  // It must remember these terms after a restart,
    RisingTerm of_life;                  // but not these.
    std::int64_t snapshot = kUnknown;    // the highest index of those that have reached it
    std::int64_t latest_led = kUnknown;  // It has led this term, or has heard from its leader.
    std::int64_t longest = kUnknown;     // Its log cannot be longer than this.
    bool has_other_messages = false;     // They may have brought it a snapshot.
  };
  // A node must still have this entry.
  struct Duty {
    LogPosition entry = {};
    const SentMessage* message = nullptr;
  };
  struct Commit {
    LogPosition entry = {};
    std::int64_t term = 0;    // It was announced in this term,
    MessagePtr message = {};  // and by this message.
  };

  // A leader's log ended here when it announced that the latest change of members is committed.
  struct Settlement {
    LogPosition last = {};
    Time at = kNever;
  };

  void judge_sent(const MessagePtr& message) override;
  void judge_arrived(const MessagePtr& message) override;
  void judge_start(NodeId node) override;
  VoterRecord voter_record() const override { return record_; }
  Term& term(std::int64_t number);
  // Returns the term in which the reply says yes, or null if it does not, or if that is not known.
  Term* term_of_consent(const SentMessage& reply);
  static std::string text_of(LogPosition entry);
  static std::string text_of(const Duty& duty);

  void judge_term(const MessagePtr& message, std::int64_t number, bool is_durable);
  void judge_candidate(const MessagePtr& request);
  void judge_vote(const MessagePtr& reply, Term& in);
  void judge_leader(const MessagePtr& message, Term& in);
  Duty duty_of(NodeId node, std::int64_t before_term) const;
  std::int64_t term_before(NodeId node, std::int64_t number) const;
  static Caveat caveat_of(const Duty& duty);

  void judge_entries(const MessagePtr& message, Term& in);
  void judge_entry(const MessagePtr& message, LogPosition entry, LogPosition before);
  void judge_last(const MessagePtr& message, Term& in, LogPosition last);
  void judge_commit(const MessagePtr& message, Term& in, std::int64_t announced);
  void judge_copies(const SentMessage& message, const Term& in, LogPosition entry);
  void judge_reliance(const SentMessage& message, const Term& in);
  void flag_replacement(const SentMessage& message, LogPosition entry, const SentMessage* shown_by);
  void note_entries_arrived(const SentMessage& message, Term& in);
  void judge_ack(const MessagePtr& reply, Term& in);
  bool judge_receipt(const MessagePtr& reply, Term& in, std::int64_t claimed, bool is_firm);
  LogPosition missing_entry(NodeId node, const Term& in, std::int64_t claimed);
  bool may_have_snapshot_of(NodeId node, std::int64_t claimed) const;
  void judge_refusal(const SentMessage& reply);
  void credit(const MessagePtr& reply, Term& in);
  static NodeMask holders_of(const Term& in, std::int64_t wanted);

  // These take a term that has a leader.
  static const Part& leader_of(const Term& in);
  static int voters_left_in(const Term& in);
  int voters_in(const Term& in) const;
  int majority_in(const Term& in) const { return voters_in(in) / 2 + 1; }
  Time voters_since(const Term& in) const;
  void note_changes(const SentMessage& message);
  void note_election(const SentMessage& message, Term& in);
  void note_commit(const SentMessage& message, const Term& in, LogPosition entry);
  void note_quorum(const SentMessage& message, const Term& in, bool is_commit, NodeMask counted);
  void note_whether_voters_are_known(Time now);

  std::map<std::int64_t, Term> terms_;
  std::vector<Member> members_;
  LogTree logs_;
  // Entries before the term of the first leader, or before the first index since then, were there
  // from the beginning.
  std::int64_t first_term_ = kUnknown;
  std::int64_t first_index_ = INT64_MAX;
  std::int64_t justified_ = kUnknown;  // Some leader may have committed up to this index.
  Commit commit_;                      // the highest that was announced
  std::int64_t first_changing_term_ = INT64_MAX;
  LogPosition last_change_;
  Settlement settled_;
  VoterRecord record_;
};

}  // namespace faultline::protocols
