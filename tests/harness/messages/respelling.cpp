#include "tests/harness/messages/respelling.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

namespace faultline::messages {
namespace {

constexpr std::int64_t kNone = ProtocolMessage::kUnknown;
using Words = std::vector<std::string>;

}  // namespace

Respelling::Respelling(Protocol protocol, Rng rng) : protocol_(protocol) {
  const bool is_raft = protocol == Protocol::raft;
  const Words fields =
      is_raft
          ? Words{"term",   "last_log_index", "last_log_term", "prev_log_index", "prev_log_term",
                  "commit", "entries",        "command",       "success",        "match_index"}
          : Words{"ballot", "first_slot", "slot", "value", "accepted", "success", "commit"};
  const Words omitted = is_raft ? Words{"last_log_index", "last_log_term", "prev_log_term",
                                        "commit",         "command",       "match_index"}
                                : Words{"first_slot", "value", "accepted"};
  const Words shifted =
      is_raft ? Words{"last_log_index", "commit", "match_index"} : Words{"first_slot"};
  const auto odds = static_cast<std::uint32_t>(rng.between(4, 16));
  const auto may_have = [&](const std::string& habit, std::uint32_t rarity = 1) {
    return rng.chance(1, odds * rarity) && habits_.insert(habit).second;
  };
  for (const std::string& name : fields) {
    if (may_have("rename " + name)) names_[name] = fmt::format("f{}", names_.size());
    may_have("nest " + name, 2);
  }
  for (const std::string& name : omitted) may_have("omit " + name, 2);
  for (const std::string& name : shifted) may_have("shift " + name);
  for (const char* const habit : {"from zero", "no zeros", "batch", "body", "text", "numerals",
                                  "tuples", "sender", "counter", "receipt flag", "connections"})
    may_have(habit);
  if (rng.chance(1, 2))
    habits_.insert(rng.pick(Words{"status word", "status code", "denied flag", "named answers"}));
  if (is_raft) {
    if (has("shift commit")) habits_.insert("from zero");  // The commit is then a count.
    if (rng.chance(1, 2)) habits_.insert(rng.pick(Words{"dry flag", "other pre-vote"}));
    return;
  }
  habits_.insert(
      rng.pick(Words{"number", "round first", "node first", "ids", "two fields", "dotted"}));
  may_have("map");
  may_have("one slot");
}

std::string Respelling::text() const {
  return fmt::format("{}", fmt::join(habits_, ", "));
}

void Respelling::put(Json& object, const std::string& name, Json value) const {
  const bool is_zero = value == (value.is_array()     ? Json::array()
                                 : value.is_boolean() ? Json(false)
                                                      : Json(0));
  if (value == kNone || has("omit " + name) || (is_zero && has("no zeros"))) return;
  if (has("numerals") && value.is_number()) value = value.dump();
  const std::string key = names_.contains(name) ? names_.at(name) : name;
  (has("nest " + name) ? object["meta"] : object)[key] = std::move(value);
}

void Respelling::put_index(Json& object, const std::string& name, std::int64_t index) const {
  const int shift = !has("shift " + name) ? 0 : name == "first_slot" ? -1 : 1;
  if (index == kNone) return;
  const bool is_plain_slot = name == "first_slot" && has("one slot");
  put(object, is_plain_slot ? "slot" : name, index + shift - (has("from zero") ? 1 : 0));
}

void Respelling::put_ballot(Json& object, std::int64_t ballot) const {
  const std::int64_t round = ballot / kBallotsInRound;
  const std::int64_t node = ballot % kBallotsInRound;
  if (has("two fields")) object["proposer"] = node;
  put(object, "ballot",
      has("number")        ? Json(10 * round + node)
      : has("round first") ? Json::array({round, node})
      : has("node first")  ? Json::array({node, round})
      : has("ids")         ? Json{{"round_id", round}, {"node_id", node}}
      : has("two fields")  ? Json(round)
                           : Json(fmt::format("{}.{}", round, node)));
}

void Respelling::put_answer(Json& object, bool is_ok) const {
  if (has("receipt flag")) object["ok"] = true;
  if (has("status word")) {
    object["status"] = is_ok ? "fine" : "stale";
  } else if (has("status code")) {
    put(object, "code", is_ok ? 0 : 7);
  } else if (has("denied flag")) {
    put(object, "denied", !is_ok);
  } else if (!has("named answers")) {
    put(object, "success", is_ok);
  }
}

Json Respelling::entries_of(const SentMessage& message) const {
  Json all = has("map") ? Json::object() : Json::array();
  for (const ProtocolMessage::Entry& entry : message.entries) {
    Json item = Json::object();
    if (protocol_ == Protocol::raft) put(item, "term", entry.term);
    if (protocol_ == Protocol::paxos) put_ballot(item, entry.term);
    if (protocol_ == Protocol::paxos && !has("map")) put_index(item, "slot", entry.index);
    put(item, protocol_ == Protocol::raft ? "command" : "value",
        fmt::format("put {}", entry.digest));
    if (has("tuples") && !has("no zeros")) {
      Json::array_t values;  // A constructor would subtract the object's iterators, which throws.
      for (const Json& value : item) values.push_back(value);
      item = std::move(values);
    }
    if (all.is_array()) all.push_back(item);
    if (all.is_object()) all[std::to_string(entry.index - (has("from zero") ? 1 : 0))] = item;
  }
  return all;
}

Json Respelling::raft_fields(const SentMessage& message) const {
  Json fields = Json::object();
  put(fields, "term", message.term);
  if (is_reply(message.kind)) {
    if (message.kind > MessageKind::vote_reply) put_index(fields, "match_index", message.index);
    return fields;
  }
  const std::string place = message.kind == MessageKind::append     ? "prev_log"
                            : message.kind == MessageKind::snapshot ? "last_included"
                                                                    : "last_log";
  put_index(fields, place + "_index", message.index);
  put(fields, place + "_term", message.log_term);
  put_index(fields, "commit", message.commit);
  if (message.kind == MessageKind::append) put(fields, "entries", entries_of(message));
  return fields;
}

Json Respelling::paxos_fields(const SentMessage& message) const {
  Json fields = Json::object();
  if (message.kind != MessageKind::chosen) put_ballot(fields, message.term);
  if (message.kind == MessageKind::prepare) put_index(fields, "first_slot", message.index);
  if (message.lists_values) put(fields, "accepted", entries_of(message));
  put_index(fields, "commit", message.commit);
  if (message.kind < MessageKind::accept || message.entries.empty()) return fields;
  put_index(fields, "slot", message.entries.front().index);
  if (message.kind != MessageKind::accept_reply)
    put(fields, "value", fmt::format("put {}", message.entries.front().digest));
  return fields;
}

std::string Respelling::bytes_of(const SentMessage& message) {
  Json fields = protocol_ == Protocol::raft ? raft_fields(message) : paxos_fields(message);
  std::string type(name_of(message.kind));
  if (is_reply(message.kind)) {
    put_answer(fields, message.is_ok);
    if (has("named answers"))
      type = std::string(name_of(request_of(message.kind))) + (message.is_ok ? "-ok" : "-refused");
  }
  const bool is_trial = request_of(message.kind) == MessageKind::pre_vote;
  if (has("dry flag") && message.kind <= MessageKind::vote_reply) put(fields, "dry", is_trial);
  if (has("dry flag") && is_trial) type.erase(0, std::string_view("pre-").size());
  if (has("other pre-vote") && is_trial) type.replace(0, std::string_view("pre").size(), "straw");
  if (has("sender")) fields["from"] = message.from + 1;
  if (has("counter")) fields["number"] = ++sent_;
  if (has("body")) fields = {{"body", fields}};
  if (has("text")) fields = {{"payload", fields.dump()}};
  fields["type"] = type;
  return (has("batch") ? Json{{"messages", Json::array({fields})}} : fields).dump();
}

}  // namespace faultline::messages
