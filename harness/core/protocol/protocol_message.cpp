#include "harness/core/protocol/protocol_message.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/core/protocol/message_selector.hpp"

namespace faultline {
namespace {

// Other large numbers, such as times, are rarely so close to the beginning of a round.
bool is_pair(std::int64_t ballot) {
  constexpr std::int64_t kMaxProposer = 1000;
  return ballot >= kBallotsInRound && ballot % kBallotsInRound < kMaxProposer;
}

constexpr std::array<std::string_view, 16> kMessageKindNames{
    "pre-vote",  "pre-vote-reply",  "vote",     "vote-reply",     "append",  "append-reply",
    "heartbeat", "heartbeat-reply", "snapshot", "snapshot-reply", "prepare", "prepare-reply",
    "accept",    "accept-reply",    "chosen",   "other"};

std::string entry_range(const ProtocolMessage& message, std::string_view one,
                        std::string_view several) {
  const auto& entries = message.entries;
  if (entries.size() == 1) return fmt::format("{} {}", one, entries.front().index);
  return fmt::format("{} {}..{}", several, entries.front().index, entries.back().index);
}

std::string raft_details(const ProtocolMessage& message) {
  const std::string position =
      message.log_term == ProtocolMessage::kUnknown
          ? std::to_string(message.index)
          : fmt::format("{} of term {}", message.index, ballot_text(message.log_term));
  if (message.index == ProtocolMessage::kUnknown) return "";
  if (is_reply(message.kind)) return message.is_ok ? ", matches up to " + position : "";
  if (message.kind == MessageKind::snapshot) return ", up to entry " + position;
  if (message.kind != MessageKind::append) return ", log ends at " + position;
  if (message.entries.empty()) return ", no entries after " + position;
  const std::int64_t last = message.entries.back().term;
  return fmt::format(", {}{} after {}", entry_range(message, "entry", "entries"),
                     last == message.term || last <= 0 ? "" : " of term " + ballot_text(last),
                     position);
}

std::string paxos_details(const ProtocolMessage& message) {
  if (!message.entries.empty()) {
    return (message.kind == MessageKind::prepare_reply ? ", reports " : ", ") +
           entry_range(message, "slot", "slots");
  }
  if (message.lists_values && message.is_ok) return ", reports nothing";
  if (message.kind != MessageKind::prepare || message.index == ProtocolMessage::kUnknown) return "";
  return fmt::format(", {} slot {}", message.is_one_slot ? "for" : "from", message.index);
}

}  // namespace

std::string_view name_of(Protocol protocol) {
  return protocol == Protocol::raft ? "raft" : "paxos";
}

std::string_view name_of(MessageKind kind) {
  return kMessageKindNames.at(static_cast<std::size_t>(kind));
}

std::optional<MessageKind> message_kind_named(std::string_view name) {
  const auto* const found = std::ranges::find(kMessageKindNames, name);
  if (found == kMessageKindNames.end()) return std::nullopt;
  return static_cast<MessageKind>(found - kMessageKindNames.begin());
}

bool belongs_to(MessageKind kind, Protocol protocol) {
  const bool is_shared = kind == MessageKind::other || request_of(kind) == MessageKind::pre_vote ||
                         request_of(kind) == MessageKind::heartbeat;
  return is_shared || (kind >= MessageKind::prepare) == (protocol == Protocol::paxos);
}

std::string ballot_text(std::int64_t ballot) {
  return is_pair(ballot) ? fmt::format("{}.{}", ballot / kBallotsInRound, ballot % kBallotsInRound)
                         : std::to_string(ballot);
}

void add_kinds(const SentMessage& message, std::vector<std::string>& kinds) {
  kinds.emplace_back(name_of(message.kind));
  const SentMessage& subject = message.request ? *message.request : message;
  if (subject.kind == MessageKind::append || subject.kind == MessageKind::accept) {
    kinds.emplace_back(subject.entries.empty() ? "heartbeat" : "entries");
    if (message.request) kinds.back() += "-reply";
  } else if (subject.kind == MessageKind::append_reply ||
             subject.kind == MessageKind::accept_reply) {
    kinds.emplace_back("entries-reply");  // Its request is not known, and may have had entries.
  }
}

// A reply has the entries of its request, and its term if it has none of its own.
std::string selectable_fields(const SentMessage& message) {
  constexpr std::int64_t kNone = ProtocolMessage::kUnknown;
  const SentMessage& subject = message.request ? *message.request : message;
  std::string text;
  const std::int64_t ballot = message.term == kNone ? subject.term : message.term;
  const std::int64_t term = is_pair(ballot) ? ballot / kBallotsInRound : ballot;
  if (term != kNone) add_field("term", {term, term}, text);
  if (!subject.entries.empty()) {
    add_field("index", {subject.entries.front().index, subject.entries.back().index}, text);
  } else if (message.index != kNone && subject.kind != MessageKind::append) {
    add_field("index", {message.index, message.index}, text);
  }
  const std::int64_t answer = message.is_ok ? 1 : 0;
  if (is_reply(message.kind)) add_field("ok", {answer, answer}, text);
  return text;
}

std::string ProtocolMessage::text(Protocol protocol) const {
  const bool is_raft = protocol == Protocol::raft;
  std::string text(name_of(kind));
  if (is_reply(kind) && request_of(kind) != MessageKind::heartbeat) text += is_ok ? " yes" : " no";
  if (term != kUnknown) text += (is_raft ? ", term " : ", ballot ") + ballot_text(term);
  text += is_raft ? raft_details(*this) : paxos_details(*this);
  if (commit > 0) text += fmt::format(", commit {}", commit);
  return text;
}

}  // namespace faultline
