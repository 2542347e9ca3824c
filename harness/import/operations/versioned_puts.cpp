#include "harness/import/operations/versioned_puts.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "harness/import/schema/other_names.hpp"
#include "harness/json/json_value.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

using NamedValues = std::map<std::string, Value>;  // by the letters of their names

// Adds the members of an object, and of the object of arguments within it.
void add_named(const Json& json, NamedValues& members) {
  if (!json.is_object()) return;
  for (const auto& member : json.items()) {
    const std::string name = letters_of(member.key());
    if (is_one_of(name, {"input", "args"})) add_named(member.value(), members);
    members[name == "error" ? "err" : name] = any_value(member.value()).value_or(Value());
  }
}

NamedValues named_in(const Value& value) {
  NamedValues members;
  if (value.is_json()) add_named(to_json(value), members);
  return members;
}

std::string word_in(const Value& value) {
  return letters_of(value.is_text() ? value.text() : value.is_nothing() ? "" : value.to_string());
}

// Returns whether the map has a member of this name, by its letters.
bool has_member(const Edn& map, std::string_view letters) {
  for (std::size_t i = 0; map.is_map() && i < map.items.size(); i += 2) {
    if (letters_of(map.items[i].name()) == letters) return true;
  }
  return false;
}

}  // namespace

bool has_versioned_puts(const Source& source, const Schema& given) {
  constexpr std::size_t kBeginning = 2000;
  constexpr int kMostRecords = 500;
  const bool is_told = given.operations == Operations::versioned;
  const std::string beginning = letters_of(source.text().substr(0, kBeginning));
  if (!is_told && beginning.find("version") == std::string::npos) return false;
  const Schema literal{.operations = Operations::literal};
  std::optional<Records> records = json_records(source, literal);
  if (!records && is_told) records = table_records(source, given);
  if (!records && is_told) records = edn_records(source, literal);
  if (!records) return false;
  Records::Pass pass(*records);
  for (int i = 0; i < kMostRecords; ++i) {
    const Record* const record = pass.next();
    if (record == nullptr) break;
    const auto has_object = [&](std::string_view one, std::string_view other) {
      return std::ranges::any_of(record->tree.items, [&](const Edn& object) {
        return has_member(object, one) && has_member(object, other);
      });
    };
    if (has_object("key", "version") && has_object("err", "err")) return true;
    if (is_told && (has_object("version", "version") || has_member(record->tree, "version")))
      return true;
  }
  return false;
}

// Go may leave out members whose value is 0.
void restate_versioned_call(const Schema& given, Op& op) {
  NamedValues members = named_in(op.value);
  std::string f = op.f.name();
  if (f == kNameOfOnlyFunction) f = members["op"].is_nothing() ? "0" : word_in(members["op"]);
  f = letters_of(given.function(f));
  op.f = Symbol::of(f == "0" ? "get" : f == "1" ? "put" : f);
  if (members.contains("key")) op.key = members["key"];
  const Value version = members["version"].is_nothing() ? 0 : members["version"];
  op.value = op.f.name() == "put" ? Value(Value::List{version, members["value"]}) : Value();
}

void restate_versioned_end(const Op& invoked, const LiteralOperation& parts, Op& op) {
  op.key = invoked.key;
  op.value = invoked.value;
  const Value result = parts.result.value_or(Value());
  NamedValues beside = named_in(parts.argument);
  NamedValues answer = parts.result ? named_in(result) : beside;
  const bool is_get = invoked.f.name() == "get";
  const bool is_bare = parts.result && answer.empty() && result != Value::of_json("{}");
  Value error = answer["err"].is_nothing() ? beside["err"] : answer["err"];
  if (is_bare && is_get) answer = {{"value", result}, {"version", beside["version"]}};
  if (is_bare && !is_get && error.is_nothing()) error = result;
  const std::string word = word_in(error);
  // A put has not said how it ended if its result is null, or an object of other members.
  const bool is_unclear =
      !is_get && parts.result && error.is_nothing() && !named_in(result).contains("err");
  const bool is_absent = word == "errnokey";
  if (op.type == OpType::info) return;
  if (!is_get && (is_absent || is_one_of(word, {"errversion", "false", "mismatch"}))) {
    op.type = OpType::fail;
    op.error = kMismatch;
    if (is_absent) op.value = "absent";
  } else if (op.type == OpType::fail) {
    return;
  } else if (is_get && is_absent) {
    op.value = Value();
  } else if (!is_get && word == "errmaybe") {
    op.value = "maybe";
  } else if (is_unclear || !is_one_of(word, {"", "ok", "true"})) {
    op.type = OpType::info;
  } else if (is_get) {
    op.value = Value::List{answer["version"], answer["value"]};
  } else if (const Value::List put = invoked.value.items();
             put.size() == 2 && put[0].is_integer() && put[0] != INT64_MAX) {
    op.value = Value::List{put[0].integer() + 1, put[1]};
  }
}

}  // namespace faultline::formats
