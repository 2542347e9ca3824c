#include "harness/messages/neutral_form.hpp"

#include <algorithm>

#include "harness/messages/field_names.hpp"

namespace faultline::messages {
namespace {

using Role = FieldRole;
constexpr std::int64_t kAbsent = ProtocolMessage::kUnknown;

bool changes_members(const Mapping& mapping, FieldFinder& entry) {
  const std::string type = entry.text(Role::entry_type);
  if (!mapping.member_entries.empty()) return std::ranges::count(mapping.member_entries, type) > 0;
  const std::string plain = plain_name(type);
  return plain.find("conf") != std::string::npos || plain.find("member") != std::string::npos;
}

// An empty value is one like any other, so its digest must not be 0.
std::uint64_t digest_of_value(const FieldFinder& finder, const Json* value) {
  return value == nullptr ? 0 : finder.digest(value) | 1U;
}

class FieldReader {
 public:
  FieldReader(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
              SentMessage& message)
      : mapping_(mapping), guess_(guess), finder_(finder), message_(message) {}

  FieldsRead read() {
    mapping_.protocol == Protocol::raft ? read_raft() : read_paxos();
    return std::move(read_);
  }

 private:
  void want(Role role, bool is_there) {
    read_.wanted.set(static_cast<std::size_t>(role));
    if (!is_there) read_.lacking.set(static_cast<std::size_t>(role));
  }
  std::int64_t wanted(Role role, std::int64_t number) {
    want(role, number != kAbsent);
    return number;
  }

  void read_answer();
  void read_raft();
  void read_raft_reply();
  void read_append();
  void read_entries();
  void read_snapshot();
  void read_paxos();
  void read_listed_values(Role list);
  void read_values();
  void read_promise();

  const Mapping& mapping_;
  const KindGuess& guess_;
  FieldFinder& finder_;
  SentMessage& message_;
  FieldsRead read_;
};

// Without a flag, the name may give the answer. Otherwise the flag is lacking, and the answer that
// stands in for it serves only to name the message in points and traces.
void FieldReader::read_answer() {
  const std::optional<bool> is_refused = finder_.flag(Role::refused);
  std::optional<bool> is_ok = finder_.flag(Role::ok);
  if (is_refused) is_ok = is_ok.value_or(true) && !*is_refused;
  const MessageKind kind = message_.kind;
  const bool is_of_paxos = mapping_.protocol == Protocol::paxos;
  const bool is_bare = kind == MessageKind::heartbeat_reply || kind == MessageKind::snapshot_reply;
  message_.is_ok =
      is_ok.value_or(guess_.answer.value_or(is_of_paxos ? !message_.request : is_bare));
  if (is_bare || kind == MessageKind::pre_vote_reply || mapping_.is_neutral()) return;
  want(Role::ok, is_ok || guess_.answer);
  if (finder_.mapped(Role::ok) == nullptr && finder_.mapped(Role::refused) == nullptr)
    read_.is_unsure |= !is_ok || finder_.is_contradictory(Role::ok);
}

void FieldReader::read_raft() {
  const MessageKind kind = message_.kind;
  message_.term = finder_.number(Role::term);
  if (is_reply(kind)) return read_raft_reply();
  if (message_.term == kAbsent) {
    read_.problem = "the field for the term is not found";
  } else if (kind <= MessageKind::vote) {
    message_.index = finder_.number(Role::last_log_index);
    const std::int64_t log_term = finder_.number(Role::last_log_term);
    message_.log_term = message_.index == kAbsent ? kAbsent : log_term;
    const bool is_marked = finder_.flag(Role::pre_vote).has_value();
    if (kind == MessageKind::pre_vote) return;
    want(Role::last_log_index, message_.index != kAbsent);
    want(Role::last_log_term, log_term != kAbsent);
    // Any flag may mark a pre-vote.
    if (!is_marked && finder_.mapped(Role::pre_vote) == nullptr)
      read_.is_unsure |= std::ranges::any_of(finder_.others(), &Json::is_boolean);
  } else {
    message_.commit = finder_.number(Role::commit);
    if (kind != MessageKind::snapshot) want(Role::commit, message_.commit != kAbsent);
    if (kind == MessageKind::snapshot) read_snapshot();
    if (kind == MessageKind::append) read_append();
  }
}

void FieldReader::read_raft_reply() {
  const MessageKind kind = message_.kind;
  read_answer();
  // Some libraries put a term into a reply only if it is later than that of the request.
  if (message_.request && finder_.mapped(Role::term) != nullptr && message_.term <= 0)
    message_.term = message_.request->term;
  const bool binds = kind == MessageKind::vote_reply || kind == MessageKind::append_reply;
  if (binds && message_.is_ok) want(Role::term, message_.request || message_.term != kAbsent);
  if (kind <= MessageKind::vote_reply) {
    finder_.find(Role::pre_vote);  // The flag is noted as read.
    return;
  }
  const std::int64_t match = finder_.number(Role::match_index);
  if (message_.is_ok) message_.index = match;
  if (binds && message_.is_ok)
    want(Role::match_index, message_.request || message_.index != kAbsent);
  if (binds && !message_.is_ok && !read_.lacking.test(static_cast<std::size_t>(Role::ok)))
    want(Role::refused_index, message_.request || finder_.has(Role::refused_index));
  if (mapping_.is_neutral()) message_.hint = finder_.highest_other_number();
}

void FieldReader::read_append() {
  message_.index = finder_.number(Role::prev_log_index);
  const std::int64_t log_term = finder_.number(Role::prev_log_term);
  message_.log_term = message_.index == kAbsent ? kAbsent : log_term;
  const bool has_index = message_.index != kAbsent;
  read_entries();
  if (!message_.entries.empty()) {
    want(Role::term, message_.term > 0);
    want(Role::prev_log_index, has_index);
    want(Role::prev_log_term, log_term != kAbsent);
  }
  const auto is_list = [](const Json* value) { return value->is_array() && !value->empty(); };
  if (finder_.has(Role::entries) || std::ranges::any_of(finder_.others(), is_list))
    want(Role::entries, finder_.has(Role::entries));
}

// An entry's own index counts if the mapping names it, since some libraries leave out the previous
// entry at the beginning of their log.
void FieldReader::read_entries() {
  std::int64_t last = message_.index;
  for (const FieldFinder::Item& item : finder_.items(Role::entries)) {
    FieldFinder entry = finder_.inside(*item.value);
    entry.open_payloads(Role::entry_term);
    const std::int64_t own = entry.number(Role::entry_index);
    const bool is_mapped = own != kAbsent && entry.mapped(Role::entry_index) != nullptr;
    const std::int64_t named = own == kAbsent ? item.key : own;
    last = last == kAbsent || is_mapped ? named : last + 1;
    if (message_.entries.empty() && last != message_.index + 1)
      message_.index = message_.log_term = kAbsent;
    const std::int64_t term = wanted(Role::entry_term, entry.number(Role::entry_term));
    const bool is_of_members = changes_members(mapping_, entry);
    const Json* const command = entry.find(Role::entry_command);
    // An entry may have no command, as the first one of a term. Then it has nothing else either.
    const auto is_filled = [&](const Json* value) { return entry.digest(value) != 0; };
    if (command != nullptr || std::ranges::any_of(entry.others(), is_filled))
      want(Role::entry_command, command != nullptr);
    message_.entries.push_back({last, term, entry.digest(command), is_of_members});
  }
  if (!message_.entries.empty()) want(Role::entry_index, last != kAbsent);
}

// Only the last part of a snapshot can be acknowledged as a whole.
void FieldReader::read_snapshot() {
  const bool has_own = finder_.has(Role::last_included_index);
  const std::optional<bool> is_done = finder_.flag(Role::done);
  if (!is_done.value_or(finder_.named("offset") == nullptr)) return;
  message_.index =
      wanted(Role::last_included_index,
             finder_.number(has_own ? Role::last_included_index : Role::last_log_index));
  if (message_.index == kAbsent) return;
  message_.log_term = finder_.number(has_own ? Role::last_included_term : Role::last_log_term);
}

void FieldReader::read_paxos() {
  const MessageKind kind = message_.kind;
  message_.term = finder_.ballot(Role::ballot);
  if (is_reply(kind)) read_answer();
  if (kind < MessageKind::prepare) return;
  if (message_.term == kAbsent && !message_.request && kind != MessageKind::chosen) {
    if (message_.is_ok || !is_reply(kind)) read_.problem = "the field for the ballot is not found";
  } else if (kind == MessageKind::prepare) {
    message_.index = finder_.number(Role::first_slot);
    message_.is_one_slot = message_.index == kAbsent && finder_.number(Role::slot) != kAbsent;
    if (message_.is_one_slot) message_.index = finder_.number(Role::slot);
    want(Role::first_slot, message_.index != kAbsent);
    read_.is_unsure |= message_.is_one_slot && finder_.mapped(Role::slot) == nullptr;
  } else if (kind == MessageKind::prepare_reply) {
    read_promise();
  } else {
    read_values();
    if (kind == MessageKind::accept) message_.commit = finder_.number(Role::commit);
    if (kind == MessageKind::accept_reply) return;
    // A decision does for the rules what a commit does.
    want(Role::commit, kind == MessageKind::chosen || message_.commit != kAbsent);
    if (kind == MessageKind::accept) read_.spare_number = finder_.highest_other_number();
  }
}

void FieldReader::read_listed_values(Role list) {
  for (const FieldFinder::Item& item : finder_.items(list)) {
    FieldFinder entry = finder_.inside(*item.value);
    const std::int64_t own = entry.number(Role::entry_index);
    const std::int64_t slot = wanted(Role::entry_index, own == kAbsent ? item.key : own);
    const std::int64_t ballot = entry.ballot(Role::entry_term);
    if (list == Role::accepted) want(Role::entry_term, ballot != kAbsent);
    const Json* const value = entry.find(Role::entry_command);
    if (message_.kind != MessageKind::accept_reply) want(Role::entry_command, value != nullptr);
    message_.entries.push_back({slot, ballot, digest_of_value(entry, value)});
  }
  std::ranges::stable_sort(message_.entries, {}, &ProtocolMessage::Entry::index);
}

// Reads a list of slots with their values, or values that follow a first slot, or a single value.
void FieldReader::read_values() {
  std::int64_t next = finder_.number(Role::first_slot);
  if (next == kAbsent) next = finder_.number(Role::slot);
  read_listed_values(Role::entries);
  if (!message_.entries.empty()) return;
  const bool is_answer = message_.kind == MessageKind::accept_reply;
  // An accept without any value is a heartbeat.
  const bool is_empty =
      finder_.has(Role::entries) || finder_.has(Role::values)
          ? finder_.items(Role::values).empty()
          : next == kAbsent && finder_.has(Role::commit) && !finder_.has(Role::value);
  if (is_answer ? message_.is_ok && !message_.request : !is_empty)
    want(Role::slot, next != kAbsent);
  if (next == kAbsent || is_empty) return;
  if (!finder_.has(Role::values)) {
    const Json* const value = finder_.find(Role::value);
    if (!is_answer) want(Role::value, value != nullptr);
    return message_.entries.push_back({next, kAbsent, digest_of_value(finder_, value)});
  }
  for (const FieldFinder::Item& item : finder_.items(Role::values))
    message_.entries.push_back({next++, kAbsent, digest_of_value(finder_, item.value)});
}

void FieldReader::read_promise() {
  read_listed_values(Role::accepted);
  const Json* const list = finder_.find(Role::accepted);
  const std::int64_t ballot = finder_.ballot(Role::accepted_ballot);
  const std::int64_t slot = message_.request ? message_.request->index : finder_.number(Role::slot);
  message_.index = slot;
  message_.lists_values = (list != nullptr && (list->is_structured() || list->is_null())) ||
                          !message_.entries.empty() || (ballot != kAbsent && slot != kAbsent);
  // A second list may hold the slots that are known to be chosen, so the first one lacks those.
  const auto lists_records = [this](const Json* other) {
    return other->is_array() ? !other->empty() && other->front().is_structured()
                             : other->is_object() && !other->empty() &&
                                   finder_.items(other).front().key != kAbsent;
  };
  if (list != nullptr && finder_.mapped(Role::accepted) == nullptr &&
      std::ranges::any_of(finder_.others(), lists_records)) {
    message_.lists_values = false;
    message_.entries.clear();
  }
  if (message_.is_ok) want(Role::accepted, message_.lists_values);
  // Programs mark "nothing" by the ballot 0 or -1, although 0 may be a ballot, too.
  if (ballot >= 0 && slot != kAbsent && message_.entries.empty()) {
    const Json* const value = finder_.find(Role::accepted_value);
    if (ballot > 0) want(Role::accepted_value, value != nullptr);
    message_.entries.push_back({slot, ballot, ballot == 0 ? 0 : digest_of_value(finder_, value)});
  }
  message_.commit = finder_.number(Role::commit);
  if (mapping_.is_neutral()) message_.hint = finder_.highest_other_number();
}

}  // namespace

MessageKind corrected_kind(const Mapping& mapping, MessageKind kind, FieldFinder& finder) {
  using enum MessageKind;
  if (mapping.protocol != Protocol::raft) return kind;
  if (request_of(kind) == vote && finder.flag(Role::pre_vote).value_or(false))
    return is_reply(kind) ? pre_vote_reply : pre_vote;
  if (kind != heartbeat) return kind;
  // Term 0 has no leader, so such a heartbeat only keeps a connection alive.
  if (finder.number(Role::term) == 0) return other;
  // Some programs have a name of its own for an append without entries.
  return finder.has(Role::prev_log_index) ? append : heartbeat;
}

FieldsRead read_fields(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
                       SentMessage& message) {
  return FieldReader(mapping, guess, finder, message).read();
}

}  // namespace faultline::messages
