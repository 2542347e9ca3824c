// The neutral form of the messages of Raft and Multi-Paxos. The nodes of the simulator and the
// decoders of real programs give their messages in this form, and checkers/protocols judges them.
// Plain values.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/node.hpp"

namespace faultline {

enum class Protocol : std::uint8_t { raft, paxos };
std::string_view name_of(Protocol protocol);

// Each reply follows its request.
enum class MessageKind : std::uint8_t {
  pre_vote,  // It binds nobody. Paxos may have it, too.
  pre_vote_reply,
  vote,
  vote_reply,
  append,
  append_reply,
  heartbeat,  // A leader sends it, and says nothing in it about its log.
  heartbeat_reply,
  snapshot,
  snapshot_reply,
  prepare,
  prepare_reply,  // the promise
  accept,
  accept_reply,
  chosen,  // It teaches values that were chosen.
  other    // No rule is about it.
};
// Returns "pre-vote-reply" and so on.
std::string_view name_of(MessageKind kind);
std::optional<MessageKind> message_kind_named(std::string_view name);
bool belongs_to(MessageKind kind, Protocol protocol);
inline bool is_reply(MessageKind kind) {
  return kind < MessageKind::chosen && static_cast<int>(kind) % 2 == 1;
}
// Both take a request or a reply, but not `chosen` or `other`.
inline MessageKind reply_to(MessageKind kind) {
  return static_cast<MessageKind>(static_cast<unsigned>(kind) | 1U);
}
inline MessageKind request_of(MessageKind kind) {
  return static_cast<MessageKind>(static_cast<unsigned>(kind) & ~1U);
}

// A ballot of Paxos that is a pair has this number, which keeps the order of pairs.
inline constexpr std::int64_t kBallotsInRound = std::int64_t{1} << 20;
inline std::int64_t ballot_of(std::int64_t round, std::int64_t proposer) {
  return round * kBallotsInRound + proposer;
}
std::string ballot_text(std::int64_t ballot);  // "3.1" for a pair

struct ProtocolMessage {
  // A number that a message does not have is kUnknown. All others are at most kMaxNumber.
  static constexpr std::int64_t kUnknown = INT64_MIN / 4;
  static constexpr std::int64_t kMaxNumber = INT64_MAX / 4;

  // An entry of Raft, or the value of Paxos in one slot.
  struct Entry {
    std::int64_t index = 0;
    std::int64_t term = kUnknown;  // or the ballot in which the value was accepted
    std::uint64_t digest = 0;      // of the command; 0 if it is not known
    bool changes_members = false;
  };

  MessageKind kind = MessageKind::other;
  bool is_ok = false;         // A reply grants the vote, accepts the entries, or promises.
  bool is_one_slot = false;   // A prepare is about the slot `index` only, and not about later ones.
  bool lists_values = false;  // The entries of a promise are all that it reports.
  std::int64_t term = kUnknown;  // or the ballot
  // This names the last entry of a candidate or a snapshot, the entry before those of an append,
  // the last entry that a follower says to match, or the first slot of a prepare.
  std::int64_t index = kUnknown;
  std::int64_t log_term = kUnknown;  // of the entry `index`
  std::int64_t commit = kUnknown;
  // This is the highest other number in a reply. It may be an index on which the receiver relies.
  std::int64_t hint = kUnknown;
  boost::container::small_vector<Entry, 1> entries = {};

  // Returns "append, term 3, entries 12..14 after 11 of term 2, commit 10".
  std::string text(Protocol protocol) const;
};

// A message on its way. The environment makes it, and the check notes the order of events in it.
struct SentMessage : ProtocolMessage {
  NodeId from = 0;
  NodeId to = 0;
  Time sent = 0;
  std::shared_ptr<SentMessage> request = {};  // A reply has it if the two could be paired.
  std::uint64_t sent_order = 0;
  std::uint64_t arrived_order = 0;  // of its first copy; 0 if none has arrived
};
using MessagePtr = std::shared_ptr<SentMessage>;

// Adds the names by which steps of scenarios know the message. Besides its kind, an append or an
// accept is "entries" or a "heartbeat", and the reply to it has that name with "-reply".
void add_kinds(const SentMessage& message, std::vector<std::string>& kinds);
// Returns the fields by which steps can choose the message, as "[term=3][index=12..14]".
std::string selectable_fields(const SentMessage& message);

}  // namespace faultline
