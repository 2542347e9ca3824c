#include "harness/messages/message_kinds.hpp"

#include <algorithm>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/envelopes.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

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
  // If the request was itself an answer, the transport's reply is only a receipt.
  return {*kind >= MessageKind::chosen || is_reply(*kind) ? MessageKind::other : reply_to(*kind),
          true};
}

KindGuess guess_by_fields(FieldFinder& finder) {
  using enum FieldRole;
  const auto has_any = [&](std::initializer_list<const char*> names) {
    return std::ranges::any_of(names, [&](const char* name) { return finder.named(name); });
  };
  const bool has_previous = finder.has(prev_log_index);
  const bool has_last = finder.has(last_log_index) && finder.has(last_log_term);
  const bool has_answer = finder.has(ok) || finder.has(refused);
  if (has_previous && (has_last || has_answer))
    return {.problem = "it has the fields of several kinds, so the mapping must say which it is"};
  if (has_previous) return {MessageKind::append};
  if (has_any({"votegranted", "granted"})) return {MessageKind::vote_reply};
  if (has_answer) return {MessageKind::append_reply};
  if (finder.has(last_included_index)) return {MessageKind::snapshot};
  if (!has_last) return {};
  return {has_any({"size", "data", "offset"}) ? MessageKind::snapshot : MessageKind::vote};
}

// A reply may have the name of its request: {"type": "heartbeat", "term": 3, "success": true}.
bool is_named_like_its_request(MessageKind kind, FieldFinder& finder) {
  using enum FieldRole;
  if (is_reply(kind) || kind >= MessageKind::chosen || !(finder.has(ok) || finder.has(refused)))
    return false;
  const std::array of_requests{last_log_term, prev_log_term, commit, last_included_index};
  if (kind < MessageKind::prepare)
    return std::ranges::none_of(of_requests, [&](FieldRole role) { return finder.has(role); });
  return !finder.has(first_slot) && !finder.has(value) && !finder.has(values) &&
         !finder.has(entries);
}

std::optional<KindGuess> guess_by_mapping(const Mapping& mapping, const WireMessage& message,
                                          FieldFinder& finder) {
  for (const auto& [kind, mapped] : mapping.kinds) {
    if (!fits(mapped.test, message, finder)) continue;
    // A reply that the transport marks has the name of its request.
    if (!message.is_reply || mapped.test.names.empty())
      return KindGuess{kind, true, "", answer_suggested_by(message.kind), true};
    if (is_receipt(mapping, message)) break;
    return KindGuess{kind < MessageKind::chosen ? reply_to(kind) : MessageKind::other, true, "",
                     std::nullopt, true};
  }
  const auto is_label = [&](const auto& one) { return fits(one.second, message, finder); };
  if (!is_receipt(mapping, message) && std::ranges::none_of(mapping.labels, is_label))
    return std::nullopt;
  return KindGuess{.is_named = true, .is_mapped = true};
}

WireMessage item_of(const WireMessage& batch, const Json& fields, std::size_t place,
                    std::size_t count) {
  WireMessage item{kind_of_fields(fields), fields,           0,
                   batch.is_reply,         batch.is_failure, batch.is_protobuf};
  if (item.kind.empty() || batch.is_reply) item.kind = batch.kind;
  // Replies belong to the requests in the same places only if there are as many of them.
  if (batch.channel != 0) {
    item.channel = stable_hash(std::to_string(batch.channel) + " " + std::to_string(place) + " " +
                               std::to_string(count));
  }
  if (batch.is_protobuf || !batch.fields.is_object() || !fields.is_object()) return item;
  // Each item gets a copy, so only a few small fields count as common.
  constexpr std::size_t kMaxCommon = 16;
  constexpr std::size_t kMaxChars = 100;
  std::size_t seen = 0;
  for (const auto& [key, value] : batch.fields.get_ref<const Json::object_t&>()) {
    if (++seen > kMaxCommon) break;
    const auto* const text = value.get_ptr<const std::string*>();
    const bool is_common = text != nullptr
                               ? text->size() <= kMaxChars && kind_word(*text) != batch.kind
                               : value.is_number() || value.is_boolean();
    if (is_common && key.size() <= kMaxChars) item.fields.emplace(key, Json(value));
  }
  return item;
}

// An entry of Raft has a term, too, and may be in a list of a message that is named "append".
bool is_whole_message(const Mapping& mapping, const WireMessage& item) {
  FieldFinder finder(item.fields, {&mapping, item.is_protobuf});
  const MessageKind kind = guess_kind(mapping, item, finder).kind;
  if (kind != MessageKind::append) return kind != MessageKind::other;
  // Its fields may have unusual names, but an entry has no type that names an append.
  return finder.has(FieldRole::prev_log_index) || finder.has(FieldRole::entries) ||
         kind_suggested_by(kind_of_fields(item.fields), mapping.protocol) == kind;
}

}  // namespace

bool fits(const KindTest& test, const WireMessage& message, FieldFinder& finder) {
  const auto has_value = [&](const auto& wanted) {
    return std::ranges::count(wanted.second, compared_text(finder.at(wanted.first))) > 0;
  };
  return std::ranges::count(test.names, message.kind) > 0 ||
         (!test.values.empty() && std::ranges::all_of(test.values, has_value));
}

// Other messages may have such names, too, as when a node passes on a client's "append". They have
// no term then, unless nobody knows the names of their fields.
KindGuess guess_kind(const Mapping& mapping, const WireMessage& message, FieldFinder& finder) {
  const FieldRole round = round_role(mapping.protocol);
  finder.open_payloads(round);
  if (auto mapped = guess_by_mapping(mapping, message, finder)) return std::move(*mapped);
  if (mapping.is_library) return {.is_named = !message.is_reply, .is_mapped = true};
  const bool has_no_names =
      message.is_protobuf && (message.fields.empty() || message.fields.contains("1"));
  KindGuess named = guess_by_name(mapping.protocol, message, finder);
  // A field that Protocol Buffers leave out counts as 0, so such a message seems to have all
  // fields.
  if (!named.is_named && has_no_names) {
    const auto is_by_value = [](const auto& one) { return !one.second.test.values.empty(); };
    return {MessageKind::other, std::ranges::any_of(mapping.kinds, is_by_value)};
  }
  if (!named.is_named) {
    return round == FieldRole::term && finder.has(round) ? guess_by_fields(finder) : KindGuess();
  }
  if (!has_no_names && is_named_like_its_request(named.kind, finder)) {
    const bool has_index =
        named.kind == MessageKind::heartbeat && finder.has(FieldRole::match_index);
    named.kind = reply_to(has_index && round == FieldRole::term ? MessageKind::append : named.kind);
  }
  finder.turn_to(named.kind);
  const bool is_of_protocol = finder.has(round) || has_no_names ||
                              (is_reply(named.kind) && mapping.kinds.contains(named.kind)) ||
                              (named.kind == MessageKind::chosen &&
                               (finder.has(FieldRole::value) || finder.has(FieldRole::slot))) ||
                              (is_reply(named.kind) && finder.has(FieldRole::ok));
  if (!is_of_protocol) finder.turn_to(named.kind = MessageKind::other);
  return named;
}

// Without a mapping, a list is a batch if the whole is no message of the protocol, but an item is.
std::vector<WireMessage> messages_in_batch(const Mapping& mapping, const WireMessage& message,
                                           const KindGuess& guess, FieldFinder& finder) {
  constexpr std::size_t kMaxTried = 8;
  std::vector<const Json*> lists;
  const bool may_be_batch =
      guess.kind == MessageKind::other ||
      (guess.kind == MessageKind::append && !finder.has(FieldRole::prev_log_index) &&
       !finder.has(FieldRole::entries));
  if (!mapping.batch.empty()) {
    lists = {finder.at(mapping.batch)};
  } else if (may_be_batch && !guess.is_mapped && !mapping.is_neutral()) {
    lists = message.fields.is_array() ? std::vector{&message.fields} : finder.others();
    std::erase_if(lists, [](const Json* one) { return !one->is_array(); });
  }
  for (const Json* const list : lists) {
    const std::vector<FieldFinder::Item> items = finder.items(list);
    std::vector<WireMessage> all;
    bool is_batch = !mapping.batch.empty();
    for (const FieldFinder::Item& item : items) {
      const Json& fields = finder.inside(*item.value).fields();
      all.push_back(item_of(message, fields, all.size(), items.size()));
      is_batch = is_batch || is_whole_message(mapping, all.back());
      if (!is_batch && all.size() == kMaxTried) break;
    }
    if (is_batch) return all;
  }
  return {};
}

}  // namespace faultline::messages
