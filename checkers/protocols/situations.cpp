#include "checkers/protocols/situations.hpp"

#include <algorithm>
#include <array>

namespace faultline::protocols {
namespace {

bool asks_for_vote(MessageKind kind) {
  return kind == MessageKind::vote || kind == MessageKind::prepare;
}

bool is_of_candidate(MessageKind kind) {
  return kind == MessageKind::vote || kind == MessageKind::pre_vote;
}

bool carries_entries(MessageKind kind) {
  return kind == MessageKind::append || kind == MessageKind::accept;
}

// The term of a pre-vote is one that its sender has not begun.
bool shows_term(const SentMessage& message) {
  return message.term != ProtocolMessage::kUnknown && message.kind < MessageKind::chosen &&
         request_of(message.kind) != MessageKind::pre_vote;
}

}  // namespace

Situations::Situations(Protocol protocol, int nodes)
    : protocol_(protocol),
      nodes_(static_cast<std::size_t>(nodes),
             {.arrived = std::vector<std::uint64_t>(static_cast<std::size_t>(nodes))}) {}

void Situations::see_sent(const SentMessage& message) {
  if (message.kind >= MessageKind::chosen) return;
  Node& from = nodes_[static_cast<std::size_t>(message.from)];
  if (shows_term(message)) from.term = std::max(from.term, message.term);
  const MessageKind request = request_of(message.kind);
  if (is_of_candidate(message.kind) && message.log_term != kUnknown && message.index != kUnknown)
    from.last = {message.index, message.log_term};
  if (asks_for_vote(message.kind)) {
    see_vote(from, message.term, message.from);
    if (candidates_.try_emplace(message.term, message.from).first->second != message.from)
      reached_.set(split_vote);
  } else if (asks_for_vote(request)) {
    if (message.is_ok) see_vote(from, message.term, message.to);
    if (!message.is_ok) reached_.set(refused_vote);
    if (message.is_ok && !message.entries.empty()) reached_.set(inherited_entries);
  } else if (carries_entries(message.kind) || message.kind == MessageKind::heartbeat) {
    if (shows_term(message) && message.term < latest_led_) reached_.set(deposed_leader);
    latest_led_ = std::max(latest_led_, message.term);
    if (message.entries.empty()) return;
    const std::int64_t oldest = message.entries.front().term;
    if (oldest != kUnknown && oldest < message.term) reached_.set(inherited_entries);
    if (message.entries.back().term == message.term) from.last = message.entries.back();
  } else if (carries_entries(request)) {
    if (!message.is_ok) reached_.set(refused_entries);
    if (message.is_ok && message.request && !message.request->entries.empty())
      from.last = message.request->entries.back();
  }
}

void Situations::see_vote(Node& voter, std::int64_t term, NodeId favourite) {
  if (term <= voter.voted) return;
  voter.voted = term;
  voter.favourite = favourite;
  voter.has_restarted = false;
}

void Situations::see_arrived(const SentMessage& message) {
  if (message.kind >= MessageKind::chosen) return;
  Node& to = nodes_[static_cast<std::size_t>(message.to)];
  const SentMessage& request = message.request ? *message.request : message;
  if (shows_term(request) && request.term < to.term)
    reached_.set(is_reply(message.kind) ? late_reply : late_request);
  // Ballots of Paxos differ between nodes, so there it is a lower one that must be refused.
  if (message.kind == MessageKind::prepare && to.has_restarted && message.term <= to.voted)
    reached_.set(vote_after_restart);
  if (is_of_candidate(message.kind)) see_candidate_arrived(message, to);
  if (carries_entries(message.kind) || message.kind == MessageKind::snapshot) {
    std::uint64_t& latest = to.arrived[static_cast<std::size_t>(message.from)];
    if (message.sent_order < latest) reached_.set(overtaken_request);
    latest = std::max(latest, message.sent_order);
    see_entries_arrived(message, to);
  }
  // A node may take a snapshot without a reply that shows it, as in etcd.
  if (message.kind == MessageKind::snapshot && message.term >= to.term &&
      message.log_term != kUnknown && message.index > to.last.index)
    to.last = {message.index, message.log_term};
}

// A request tests one reason for a refusal only if no other reason applies. A log is tested by a
// pre-vote, too, since a correct cluster lets such a candidate get no further.
void Situations::see_candidate_arrived(const SentMessage& message, const Node& to) {
  if (message.term == kUnknown) return;
  const bool is_vote = message.kind == MessageKind::vote;
  const bool has_voted = is_vote && message.term == to.voted && to.favourite != message.from;
  const bool knows_logs =
      to.last.term != kUnknown && message.log_term != kUnknown && message.index != kUnknown;
  const bool is_older = knows_logs && message.log_term < to.last.term;
  const bool is_shorter = knows_logs && message.index < to.last.index;
  if (is_older || (is_shorter && message.log_term == to.last.term)) {
    if (message.term < to.term || has_voted || (is_older && is_shorter)) return;
    reached_.set(is_older ? vote_for_older_log : vote_for_shorter_log);
  } else if (is_vote && message.term < to.term) {
    reached_.set(vote_for_old_term);
  } else if (has_voted) {
    reached_.set(second_vote);
    if (to.has_restarted) reached_.set(vote_after_restart);
  }
}

// Terms never fall within a log. So an entry conflicts with it if it has a higher term than a later
// entry of that log.
void Situations::see_entries_arrived(const SentMessage& message, const Node& to) {
  const auto conflicts = [&to](const ProtocolMessage::Entry& entry) {
    return to.last.term != kUnknown && entry.index <= to.last.index && entry.term > to.last.term;
  };
  if (std::ranges::any_of(message.entries, conflicts)) reached_.set(truncated_log);
  if (message.kind != MessageKind::snapshot) return;
  reached_.set(snapshot);
  if (message.index == kUnknown || message.log_term == kUnknown || message.index > to.last.index)
    return;
  reached_.set(conflicts({message.index, message.log_term}) ? snapshot_over_conflict
                                                            : outdated_snapshot);
}

void Situations::see_start(NodeId node) {
  nodes_[static_cast<std::size_t>(node)].has_restarted = true;
}

std::map<std::string, bool> Situations::all() const {
  // Raft has the first name of each pair, and Paxos the second one, unless that is empty.
  constexpr std::array<std::pair<std::string_view, std::string_view>, count> kNames{{
      {"split-vote", ""},
      {"refused-vote", "refused-prepare"},
      {"vote-after-restart", "prepare-after-restart"},
      {"vote-for-old-term", ""},
      {"second-vote", ""},
      {"vote-for-shorter-log", ""},
      {"vote-for-older-log", ""},
      {"deposed-leader", "deposed-leader"},
      {"late-request", "late-request"},
      {"late-reply", "late-reply"},
      {"overtaken-request", "overtaken-request"},
      {"refused-append", "refused-accept"},
      {"inherited-entries", "inherited-values"},
      {"truncated-log", ""},
      {"snapshot", ""},
      {"snapshot-over-conflict", ""},
      {"outdated-snapshot", ""},
  }};
  std::map<std::string, bool> all;
  for (std::size_t i = 0; i < kNames.size(); ++i) {
    const auto name = protocol_ == Protocol::raft ? kNames.at(i).first : kNames.at(i).second;
    if (!name.empty()) all.emplace(name, reached_[i]);
  }
  return all;
}

}  // namespace faultline::protocols
