// ProtocolCheck: holds the messages of a cluster to the safety rules of its protocol. An
// environment tells it of each message, and the controller writes its report into the history as
// marks. checkers/protocols implements it. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/protocol/protocol_message.hpp"

namespace faultline {

inline const Symbol kBrokenRule = Symbol::of("broken-rule");      // Its value is a RuleBreach.
inline const Symbol kMessagesRead = Symbol::of("messages-read");  // Its value is a MessageTally.

// Says that a node has broken a rule, if nothing excuses it.
struct RuleBreach {
  // The breach may be none if the voters have changed, or if the node's disk has failed.
  enum class Caveat : std::uint8_t { none, voters, disk };
  struct Message {
    Time sent = 0;
    std::string from;
    std::string to;
    std::string text;
  };

  std::string rule;
  std::string node;
  std::string sentence;
  Time at = 0;
  Caveat caveat = Caveat::none;
  std::vector<Message> messages = {};  // These show it. They are in order of time.
  // If another reading of the messages avoids the breach, this says which line of the mapping
  // decides between the readings. Such a breach makes the verdict unknown, and is no finding.
  std::string doubt = {};
  // If the voters were counted again after a change, the leader asked them for votes at this time.
  Time voters_since = 0;

  Value value() const;
  static std::optional<RuleBreach> parse(const Value& value);
};

// Says what the messages show of the voters of Raft, from the first change of the members on.
struct VoterRecord {
  struct Period {
    Time from = 0;
    Time to = kNever;
  };
  // A leader has won an election, or has committed an entry, with so few nodes that each may have
  // been needed. Only the faults can say whether one of them was a learner.
  struct Quorum {
    NodeId leader = 0;
    bool is_commit = false;
    Time at = 0;
    Time last_change = 0;       // Then the latest entry about members was sent.
    int voters = 0;             // There are at least so many, unless a learner was asked.
    std::uint64_t asked = 0;    // It has a bit for each node that the leader has asked for votes,
    std::uint64_t counted = 0;  // and for each that has consented. Both include the leader.
  };

  std::vector<Time> changes = {};    // Then an entry about members was first sent.
  std::vector<Time> elections = {};  // Then a node asked for the votes with which it came to lead.
  std::vector<Period> unknown = {};  // Then the latest leader may have been the only voter.
  std::vector<Quorum> quorums = {};
};

// Says how far the messages between the nodes were understood.
struct MessageTally {
  struct Kind {
    std::string meaning;  // the name of a MessageKind, or "not understood"
    std::string on_wire;  // It may be empty.
    std::int64_t count = 0;
    std::string detail;  // the fields that were found, or what is missing
  };
  // These rules were not judged on some messages, because those lack a field.
  struct Gap {
    std::vector<std::string> rules;
    std::string why;     // "12 of 12 vote messages lack last_log_index"
    std::string sample;  // the fields of one such message
  };

  std::string protocol;
  std::int64_t of_protocol = 0;
  std::int64_t others = 0;  // These were decoded, and no rule is about them.
  std::int64_t not_understood = 0;
  std::string problem = {};               // why the rules cannot be judged from `problem_since` on
  Time problem_since = kNever;            // It is 0 if the problem is about the whole run.
  Time members_changed = kNever;          // Then the first entry was sent that changes the members.
  std::vector<std::string> skipped = {};  // These rules do not apply to the target.
  std::vector<std::string> wiping_faults = {};  // These faults of the target lose stored data.
  std::vector<Kind> kinds = {};                 // These are for `doctor`, and no part of the value.
  std::map<std::string, bool> situations = {};  // This says whether the run has reached each.
  std::map<std::string, std::int64_t> compared = {};  // This says how often each rule was applied.
  std::vector<Gap> gaps = {};
  std::vector<std::string> learnt = {};  // The run's values have decided these lines of a mapping.
  std::string mapping = {};              // This is the whole mapping, only for `doctor`.
  VoterRecord voters = {};

  Value value() const;
  static std::optional<MessageTally> parse(const Value& value);
};

struct ProtocolReport {
  MessageTally tally;
  // It has the first of each rule, node, caveat and count of the voters.
  std::vector<RuleBreach> breaches;
};

// Combines the reports that the checks of several groups have made, of which there must be one at
// least. A group may lack a kind of message if it breaks no rule, and another group has all kinds.
ProtocolReport merge_reports(const std::vector<ProtocolReport>& groups);

class ProtocolCheck {
 public:
  virtual ~ProtocolCheck() = default;
  // Both are called in the order of the events. A message may arrive several times, or never.
  virtual void see_sent(const MessagePtr& message) = 0;
  virtual void see_arrived(const MessagePtr& message) = 0;
  // The node's program starts, and has forgotten all that it had not stored.
  virtual void see_start(NodeId node) = 0;
  // The tally has only what the check itself knows, and no count of messages that it has not seen.
  virtual ProtocolReport report() const = 0;
};

}  // namespace faultline
