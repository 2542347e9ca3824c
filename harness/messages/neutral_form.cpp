#include "harness/messages/neutral_form.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_names.hpp"

namespace faultline::messages {
namespace {

using Role = FieldRole;
constexpr std::int64_t kAbsent = ProtocolMessage::kUnknown;

// Goes by a field such as "type", or else by the name on the wire.
KindGuess guess_by_name(Protocol protocol, const WireMessage& message, const FieldFinder& finder) {
  std::vector<std::string> names;
  for (const char* const name : {"type", "kind", "msgtype", "messagetype"}) {
    const Json* const field = finder.named(name);
    if (field != nullptr && field->is_string()) names.push_back(scalar_text(field));
  }
  const Json& fields = message.fields;
  if (fields.is_object() && fields.size() == 1 && fields.front().is_object())
    names.push_back(fields.begin().key());
  for (const std::string& name : names) {
    if (const auto kind = kind_suggested_by(name, protocol))
      return {.kind = *kind, .is_named = true, .answer = answer_suggested_by(name)};
  }
  const auto kind = kind_suggested_by(message.kind, protocol);
  if (!kind) return {};
  if (!message.is_reply)
    return {.kind = *kind, .is_named = true, .answer = answer_suggested_by(message.kind)};
  return {*kind >= MessageKind::chosen ? MessageKind::other : reply_to(*kind), true};
}

KindGuess guess_by_fields(FieldFinder& finder) {
  const auto has_any = [&](std::initializer_list<const char*> names) {
    return std::ranges::any_of(names, [&](const char* name) { return finder.named(name); });
  };
  const bool has_previous = finder.has(Role::prev_log_index);
  const bool has_last = finder.has(Role::last_log_index) && finder.has(Role::last_log_term);
  const bool has_answer = finder.has(Role::ok) || finder.has(Role::refused);
  if (has_previous && (has_last || has_answer))
    return {.problem = "it has the fields of several kinds, so the mapping must say which it is"};
  if (has_previous) return {MessageKind::append};
  if (has_any({"votegranted", "granted"})) return {MessageKind::vote_reply};
  if (has_answer) return {MessageKind::append_reply};
  if (finder.has(Role::last_included_index)) return {MessageKind::snapshot};
  if (!has_last) return {};
  return {has_any({"size", "data", "offset"}) ? MessageKind::snapshot : MessageKind::vote};
}

bool changes_members(const Mapping& mapping, FieldFinder& entry) {
  const std::string type = scalar_text(entry.find(Role::entry_type));
  if (!mapping.member_entries.empty()) return std::ranges::count(mapping.member_entries, type) > 0;
  const std::string plain = plain_name(type);
  return plain.find("conf") != std::string::npos || plain.find("member") != std::string::npos;
}

// A pre-vote that was taken for a vote would raise a false alarm, so no flag may be overlooked.
std::string read_vote(FieldFinder& finder, SentMessage& message) {
  message.index = finder.number(Role::last_log_index);
  message.log_term = message.index == kAbsent ? kAbsent : finder.number(Role::last_log_term);
  const std::optional<bool> is_pre_vote = finder.flag(Role::pre_vote);
  if (is_pre_vote.value_or(false)) message.kind = MessageKind::pre_vote;
  if (is_pre_vote || message.kind == MessageKind::pre_vote) return "";
  for (const FieldFinder::Field& field : finder.others()) {
    const auto is_in_name = [&](const char* word) {
      return field.name.find(word) != std::string::npos;
    };
    const bool is_of_handover =
        std::ranges::any_of(std::array{"transfer", "force", "disrupt"}, is_in_name);
    if (*field.value == true && !is_of_handover) {
      return fmt::format("its flag {} may mark a pre-vote, so the mapping must name pre_vote",
                         printable(*field.key));
    }
  }
  return "";
}

std::string read_append(const Mapping& mapping, FieldFinder& finder, SentMessage& message) {
  message.index = finder.number(Role::prev_log_index);
  message.log_term = message.index == kAbsent ? kAbsent : finder.number(Role::prev_log_term);
  std::int64_t last = message.index;
  for (const Json* const item : finder.items(Role::entries)) {
    FieldFinder entry = finder.inside(*item);
    last = last == kAbsent ? entry.number(Role::entry_index) : last + 1;
    const std::int64_t term = entry.number(Role::entry_term);
    if (last == kAbsent) return "it has no prev_log_index";
    if (term == kAbsent) return "its entries have no entry_term";
    message.entries.push_back({last, term, entry.digest(entry.find(Role::entry_command)),
                               changes_members(mapping, entry)});
  }
  if (finder.has(Role::entries)) return "";
  const auto is_list = [](const FieldFinder::Field& field) {
    return field.value->is_array() && !field.value->empty();
  };
  return std::ranges::any_of(finder.others(), is_list) ? "it has a list, but no entries" : "";
}

// Only the last part of a snapshot can be acknowledged as a whole.
void read_snapshot(FieldFinder& finder, SentMessage& message) {
  const bool has_own = finder.has(Role::last_included_index);
  const std::optional<bool> is_done = finder.flag(Role::done);
  if (!is_done.value_or(finder.named("offset") == nullptr)) return;
  message.index = finder.number(has_own ? Role::last_included_index : Role::last_log_index);
  if (message.index == kAbsent) return;
  message.log_term = finder.number(has_own ? Role::last_included_term : Role::last_log_term);
}

// `is_implied` says whether a reply without such a field means yes.
void read_answer(FieldFinder& finder, bool is_implied, SentMessage& message) {
  const std::optional<bool> is_refused = finder.flag(Role::refused);
  message.is_ok = finder.flag(Role::ok).value_or(is_refused ? !*is_refused : is_implied);
}

std::string read_raft(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
                      SentMessage& message) {
  const MessageKind kind = message.kind;
  message.term = finder.number(Role::term);
  if (is_reply(kind)) {
    read_answer(finder, guess.answer.value_or(kind >= MessageKind::heartbeat_reply), message);
    if (kind == MessageKind::vote_reply && finder.flag(Role::pre_vote).value_or(false))
      message.kind = MessageKind::pre_vote_reply;
    if (kind <= MessageKind::vote_reply) return "";
    if (message.is_ok) message.index = finder.number(Role::match_index);
    message.hint = finder.highest_other_number();
    return "";
  }
  if (message.term == kAbsent) return "the field for the term is not found";
  // Term 0 has no leader, so such a heartbeat only keeps a connection alive.
  if (kind == MessageKind::heartbeat && message.term == 0) message.kind = MessageKind::other;
  if (kind <= MessageKind::vote) return read_vote(finder, message);
  message.commit = finder.number(Role::commit);
  if (kind == MessageKind::snapshot) read_snapshot(finder, message);
  // Some programs have a name of its own for an append without entries.
  if (kind == MessageKind::heartbeat && finder.has(Role::prev_log_index))
    message.kind = MessageKind::append;
  return message.kind == MessageKind::append ? read_append(mapping, finder, message) : "";
}

// An empty value is one like any other, so its digest must not be 0.
std::uint64_t digest_of_value(const FieldFinder& finder, const Json* value) {
  return value == nullptr ? 0 : finder.digest(value) | 1U;
}

// Reads a list of slots with their values, or values that follow a first slot, or a single value.
void read_values(FieldFinder& finder, SentMessage& message) {
  std::int64_t next = finder.number(Role::first_slot);
  if (next == kAbsent) next = finder.number(Role::slot);
  const bool is_promise = message.kind == MessageKind::prepare_reply;
  for (const Json* const item : finder.items(is_promise ? Role::accepted : Role::entries)) {
    FieldFinder entry = finder.inside(*item);
    message.entries.push_back({entry.number(Role::entry_index), entry.ballot(Role::entry_term),
                               digest_of_value(entry, entry.find(Role::entry_command))});
  }
  std::ranges::stable_sort(message.entries, {}, &ProtocolMessage::Entry::index);
  if (!message.entries.empty() || is_promise || next == kAbsent) return;
  if (!finder.has(Role::values)) {
    return message.entries.push_back(
        {next, kAbsent, digest_of_value(finder, finder.find(Role::value))});
  }
  for (const Json* const item : finder.items(Role::values))
    message.entries.push_back({next++, kAbsent, digest_of_value(finder, item)});
}

void read_promise(FieldFinder& finder, SentMessage& message) {
  read_values(finder, message);
  const Json* const list = finder.find(Role::accepted);
  const std::int64_t ballot = finder.ballot(Role::accepted_ballot);
  const std::int64_t slot = message.request ? message.request->index : finder.number(Role::slot);
  message.index = slot;
  message.lists_values = (list != nullptr && (list->is_array() || list->is_null())) ||
                         !message.entries.empty() || (ballot != kAbsent && slot != kAbsent);
  // Programs mark "nothing" by the ballot 0 or -1, although 0 may be a ballot, too.
  if (ballot >= 0 && slot != kAbsent && message.entries.empty()) {
    const std::uint64_t digest = digest_of_value(finder, finder.find(Role::accepted_value));
    message.entries.push_back({slot, ballot, ballot == 0 ? 0 : digest});
  }
  message.commit = finder.number(Role::commit);
  message.hint = finder.highest_other_number();
}

std::string read_paxos(const KindGuess& guess, FieldFinder& finder, SentMessage& message) {
  const MessageKind kind = message.kind;
  message.term = finder.ballot(Role::ballot);
  if (is_reply(kind)) read_answer(finder, guess.answer.value_or(!message.request), message);
  if (kind < MessageKind::prepare) return "";
  if (message.term == kAbsent && !message.request && kind != MessageKind::chosen)
    return "the field for the ballot is not found";
  if (kind == MessageKind::prepare) {
    message.index = finder.number(Role::first_slot);
    message.is_one_slot = message.index == kAbsent && finder.has(Role::slot);
    if (message.is_one_slot) message.index = finder.number(Role::slot);
  } else if (kind == MessageKind::prepare_reply) {
    read_promise(finder, message);
  } else {
    read_values(finder, message);
    if (kind == MessageKind::accept) message.commit = finder.number(Role::commit);
  }
  if (kind == MessageKind::accept && message.entries.empty() && finder.has(Role::value))
    return "it has a value, but no slot";
  const bool lacks_slot = !message.entries.empty() && message.entries.front().index == kAbsent;
  return lacks_slot ? "its values have no entry_index" : "";
}

}  // namespace

bool fits(const KindTest& test, const WireMessage& message, FieldFinder& finder) {
  const auto has_value = [&](const auto& wanted) {
    return scalar_text(finder.at(wanted.first)) == wanted.second;
  };
  if (test.names.empty())
    return !test.values.empty() && std::ranges::all_of(test.values, has_value);
  return std::ranges::count(test.names, message.kind) > 0;
}

// Other messages may have such names, too, as when a node passes on a client's "append". They have
// no term then, unless nobody knows the names of their fields.
KindGuess guess_kind(const Mapping& mapping, const WireMessage& message, FieldFinder& finder) {
  for (const auto& [kind, mapped] : mapping.kinds) {
    if (!fits(mapped.test, message, finder)) continue;
    // A reply has the name of its request.
    const bool is_of_request = message.is_reply && !mapped.test.names.empty();
    return {is_of_request && kind < MessageKind::chosen ? reply_to(kind) : kind, true};
  }
  const auto is_label = [&](const auto& one) { return fits(one.second, message, finder); };
  if (std::ranges::any_of(mapping.labels, is_label)) return {MessageKind::other, true};
  const bool has_no_names =
      message.is_protobuf && (message.fields.empty() || message.fields.contains("1"));
  const bool is_raft = mapping.protocol == Protocol::raft;
  KindGuess named = guess_by_name(mapping.protocol, message, finder);
  const bool has_term = finder.has(is_raft ? Role::term : Role::ballot);
  // A field that Protocol Buffers leave out counts as 0, so such a message seems to have all
  // fields.
  if (!named.is_named && has_no_names) {
    const auto is_by_value = [](const auto& one) { return !one.second.test.values.empty(); };
    return {MessageKind::other, std::ranges::any_of(mapping.kinds, is_by_value)};
  }
  if (!named.is_named) return is_raft && has_term ? guess_by_fields(finder) : KindGuess();
  const bool is_of_protocol = has_term || has_no_names || mapping.kinds.contains(named.kind) ||
                              (named.kind == MessageKind::chosen && finder.has(Role::value)) ||
                              (is_reply(named.kind) && finder.has(Role::ok));
  if (!is_of_protocol) named.kind = MessageKind::other;
  return named;
}

std::string read_fields(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
                        SentMessage& message) {
  auto mapped = mapping.kinds.find(message.kind);
  if (mapped == mapping.kinds.end() && message.kind <= MessageKind::pre_vote_reply)
    mapped =
        mapping.kinds.find(is_reply(message.kind) ? MessageKind::vote_reply : MessageKind::vote);
  if (mapped != mapping.kinds.end()) finder.prefer(&mapped->second.fields);
  return mapping.protocol == Protocol::raft ? read_raft(mapping, guess, finder, message)
                                            : read_paxos(guess, finder, message);
}

}  // namespace faultline::messages
