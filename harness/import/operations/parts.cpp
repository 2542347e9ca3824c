#include "harness/import/operations/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <utility>

#include "harness/import/formats/edn_encode.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// Records may have several fields with each of these roles.
constexpr unsigned kRepeatingRoles = bit(Role::unknown) | bit(Role::ignored) | bit(Role::outcome) |
                                     bit(Role::expected) | bit(Role::replacement);

// A state, or a code, may be that of a country. gRPC has codes up to 16.
bool is_of_something_else(const Value& said, std::string_view name) {
  const std::string letters = letters_of(name);
  const bool is_code = said.is_integer() && said.integer() > 0 && said.integer() <= 16;
  return letters == "state" || (letters == "code" && !is_code);
}

// get("x") and put("x", 4) have one argument more than these functions have without a key.
bool begins_with_key(std::string_view f, std::size_t arguments) {
  constexpr std::string_view kWrites[] = {"write", "put", "set", "store"};
  const unsigned traits = traits_of(f);
  if ((traits & kOnlyReturns) != 0 && (traits & kChanges) == 0) return arguments == 1;
  return arguments == 2 && std::ranges::count(kWrites, letters_of(f)) > 0;
}

// The best first: the last ones may be what was there, or came back.
constexpr std::string_view kExpectedNames[] = {"expected", "expect",   "expectedvalue", "old",
                                               "oldvalue", "from",     "compare",       "comparand",
                                               "prev",     "previous", "before",        "current"};
constexpr std::string_view kMadeNames[] = {"new",     "newvalue", "to",          "next",
                                           "desired", "update",   "updated",     "swap",
                                           "set",     "after",    "replacement", "value"};

// Its place among these, or how many there are.
std::size_t place_among(std::string_view name, std::span<const std::string_view> names) {
  const auto found = std::ranges::find(names, letters_of(name));
  return static_cast<std::size_t>(found - names.begin());
}

// Returns the name by which the field competes with others; empty if it has another use.
std::string_view name_as_part(const Field& field) {
  const bool is_part =
      field.role == Role::expected || field.role == Role::replacement || field.role == Role::value;
  if (is_part) return name_of(field.role);
  return field.role == Role::unknown ? std::string_view(field.name) : std::string_view();
}

}  // namespace

PartFinder::PartFinder(const Schema& schema, std::vector<Role> usable)
    : schema_(schema), keys_(schema.names(Role::key)), fields_(schema, std::move(usable)) {}

Parts PartFinder::parts_of(const Edn& map) {
  Parts parts;
  unused_.begin();
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    if (name.starts_with(kMarkPrefix)) {
      parts.has_statements = true;
      continue;
    }
    Field& field = fields_.see(name);
    const Edn& value = map.items[i + 1].untagged();
    if ((bit(field.role) & kRepeatingRoles) != 0) {
      see_other(field, value, parts);
      continue;
    }
    if (parts.names(field.role) && (field.role != Role::key || keys_.size() < 2) &&
        schema_.names(field.role).size() < 2) {
      parts.repeated = &map.items[i];
    }
    parts.named |= bit(field.role);
    if (!value.is_nil() && parts[field.role] == nullptr) parts.set(field.role, &value);
  }
  return parts;
}

void PartFinder::see_other(Field& field, const Edn& value, Parts& parts) {
  if (field.role == Role::expected && !schema_.has(field.role) && !value.is_nil())
    unused_.add(field, value);
  if (field.role != Role::unknown && field.role != Role::outcome) return;
  parts.has_unknown = parts.has_unknown || field.role == Role::unknown;
  const auto [known, is_new] = outcome_names_.try_emplace(&field);
  if (is_new) {
    const bool is_of_some = says_it_of_some(field.name);
    has_outcomes_of_functions_ = has_outcomes_of_functions_ || is_of_some;
    if (!is_of_some) known->second = name_as_outcome(field);
  }
  const std::string_view name = known->second;
  if (value.is_text() && value.name().empty()) return;
  // A "timeout" that is a number says nothing about the outcome.
  const bool is_outcome =
      !name.empty() &&
      (value.kind == Edn::Kind::boolean ||
       (!is_flag_of_trouble(name) && outcome_in(value.value(), name) != Outcome::other));
  if (field.role == Role::unknown && !value.is_nil() && !is_outcome) unused_.add(field, value);
  if (name.empty()) return;
  if (value.is_nil()) {
    if (asks_yes_or_no(name)) parts.null_outcome = name;
    return;
  }
  const Value said = value.value();
  const Outcome outcome = outcome_in(said, name);
  if (outcome == Outcome::other && is_of_something_else(said, name)) {
    if (!unclear_.contains(name)) unclear_.emplace(name, as_field(name, value));
    return;
  }
  const bool is_good = parts.outcome == Outcome::ok || parts.outcome == Outcome::zero;
  if (!is_good || (outcome == Outcome::ok && is_flag_of_trouble(name))) return;
  has_http_codes_ = has_http_codes_ || (said.is_integer() && said.integer() >= 200);
  parts.outcome_field = &field;
  parts.outcome = outcome;
  parts.said = &value;
}

void PartFinder::add_unused(Role object, const Edn& name) {
  const Field& field = fields_.see(fmt::format("{}.{}", name_of(object), name.spelling()));
  const Edn& value = *(&name + 1);
  if (field.role == Role::unknown && !value.is_nil() && !value.spelling().empty())
    unused_.add(field, value);
}

void PartFinder::add_unused_arguments(const Parts& parts, Symbol f, unsigned traits) {
  const Role role = parts[Role::args] != nullptr ? Role::args : Role::value;
  const Edn* const object = parts[role];
  if (object == nullptr || !object->is_map() || (traits & kSwaps) != 0) return;
  // Any other object is the value as a whole.
  const bool has_key = parts[Role::key] == nullptr && parts.names(Role::result) &&
                       find_keyword(*object, "key") != nullptr;
  if (role != Role::args && f != f::kTransfer && (traits & kGrants) == 0 && !has_key) return;
  for (std::size_t i = 0; i + 1 < object->items.size(); i += 2) {
    const std::string_view name = object->items[i].name();
    if (!schema_.is_name_of(Role::key, name) && !schema_.is_name_of(Role::value, name))
      add_unused(role, object->items[i]);
  }
}

void PartFinder::take_outcome_of_function(const Edn& map, unsigned traits, Parts& parts) {
  if (!has_outcomes_of_functions_) return;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    Field& field = fields_.see(map.items[i].name());
    const Edn& value = map.items[i + 1];
    if (value.kind != Edn::Kind::boolean || !says_it_of_some(name_as_outcome(field))) continue;
    const std::string letters = letters_of(field.name);
    const bool is_of_value = letters == "found" || letters == "exists";
    if ((traits & (is_of_value ? kOnlyReturns : kGrants)) == 0) continue;
    field.role = Role::outcome;
    if (value.source == "true") continue;
    if (is_of_value) {
      parts.is_absent = true;
    } else if (parts.outcome == Outcome::ok) {
      parts.outcome_field = &field;
      parts.outcome = Outcome::no;
      parts.said = &value;
    }
  }
}

// Takes {"key":"x","value":4} apart, and returns whether the arguments are like that.
bool PartFinder::take_key_and_value(const Edn& arguments, Parts& parts) const {
  if (!arguments.is_map() || parts[Role::key] != nullptr) return false;
  const Edn* key = nullptr;
  const Edn* value = nullptr;
  for (std::size_t i = 0; i + 1 < arguments.items.size(); i += 2) {
    const std::string_view name = arguments.items[i].name();
    const bool is_key = schema_.is_name_of(Role::key, name);
    if (!is_key && !schema_.is_name_of(Role::value, name)) return false;
    (is_key ? key : value) = &arguments.items[i + 1];
  }
  if (key == nullptr) return false;
  parts.set(Role::key, key->is_nil() ? nullptr : key);
  parts.set(Role::value, value == nullptr || value->is_nil() ? nullptr : value);
  return true;
}

void PartFinder::take_arguments(Parts& parts) {
  const Edn* const arguments = parts[Role::args];
  if (parts[Role::value] != nullptr) {
    const bool is_argument = arguments == nullptr && parts.names(Role::result);
    if (is_argument) take_key_and_value(*parts[Role::value], parts);
    return;
  }
  if (arguments == nullptr) return;
  parts.is_given = true;
  const std::vector<Edn>& items = arguments->items;
  if (!arguments->is_sequence()) {
    if (!take_key_and_value(*arguments, parts)) parts.set(Role::value, arguments);
  } else if (parts[Role::key] == nullptr && begins_with_key(function_of(parts), items.size())) {
    parts.set(Role::key, items.data());
    if (items.size() > 1) parts.set(Role::value, &items[1]);
  } else if (!items.empty()) {
    parts.set(Role::value, items.size() == 1 ? items.data() : arguments);
  }
}

Value PartFinder::key_of(const Parts& parts, const Edn& map) const {
  if (parts[Role::key] == nullptr) return {};
  if (keys_.size() < 2) return parts[Role::key]->value();
  Value::List key;
  for (const std::string& name : keys_) {
    const Edn* const part = find_keyword(map, name);
    key.push_back(part == nullptr ? Value() : part->value());
  }
  return Value(std::move(key));
}

void PartFinder::take_swap(const Edn& map, Value& value) {
  if (value.is_list() || value.is_pair()) return;
  NamedSwap swap;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].name().starts_with(kMarkPrefix)) continue;
    Field& field = fields_.see(map.items[i].name());
    if (NamedSwap::may_be(field)) swap.see(field, map.items[i + 1].value());
  }
  if (auto whole = swap.take()) value = std::move(*whole);
}

std::string_view PartFinder::function_of(const Parts& parts) {
  const Edn* const f = parts[Role::f];
  if (f == nullptr) return {};
  std::string_view word = f->name();
  if (word.empty() || word.starts_with(':') || word.find('\\') != std::string_view::npos) {
    word = function_ = word_of(*f);
  }
  if (!word.empty()) return schema_.function(word);
  const auto stated = std::ranges::find(schema_.functions, f->source, &FunctionName::name);
  return stated == schema_.functions.end() ? std::string_view() : stated->known;
}

std::string PartFinder::unclear_word() const {
  for (const auto& [name, role] : fields_.all()) {
    const auto said = unclear_.find(name);
    if (role == Role::outcome && said != unclear_.end()) return said->second;
  }
  return {};
}

Value argument_in(const Edn& value, const Schema& schema) {
  if (value.is_sequence() &&
      std::ranges::any_of(value.items, [](const Edn& item) { return !item.items.empty(); })) {
    Value::List items;
    items.reserve(value.items.size());
    for (const Edn& item : value.items) items.push_back(argument_in(item, schema));
    return Value(std::move(items));
  }
  const bool is_wrapped = value.is_map() && value.items.size() == 2 &&
                          schema.is_name_of(Role::value, value.items[0].name());
  return (is_wrapped ? value.items[1] : value).value();
}

bool is_blank(const Edn* value) {
  if (value == nullptr) return true;
  if (value->is_map() || value->is_sequence()) return value->items.empty();
  const std::string_view text = value->spelling();
  return text.empty() || text == "0" || text == "false";
}

std::string as_field(std::string_view name, const Edn& value) {
  return fmt::format(R"("{}":{})", excerpt(name), value.quoted());
}

std::string found(const Edn* form) {
  return form == nullptr ? "" : ", found " + form->quoted();
}

bool NamedSwap::may_be(const Field& field) {
  const std::string_view name = name_as_part(field);
  return place_among(name, kExpectedNames) < std::size(kExpectedNames) ||
         place_among(name, kMadeNames) < std::size(kMadeNames);
}

// Returns the part that a field of this name is from now on, or null if a better one was seen.
NamedSwap::Part* NamedSwap::part_for(std::string_view name) {
  const std::size_t expected = place_among(name, kExpectedNames);
  const std::size_t made = place_among(name, kMadeNames);
  if (expected < expected_.place && expected < std::size(kExpectedNames)) {
    expected_.place = expected;
    return &expected_;
  }
  if (made >= made_.place || made == std::size(kMadeNames)) return nullptr;
  made_.place = made;
  return &made_;
}

void NamedSwap::see(std::string_view name, Value value) {
  if (Part* const part = part_for(name)) part->value = std::move(value);
}

void NamedSwap::see(Field& field, Value value) {
  if (Part* const part = part_for(name_as_part(field)))
    *part = {part->place, std::move(value), &field};
}

std::optional<Value> NamedSwap::take() {
  if (expected_.place == SIZE_MAX || made_.place == SIZE_MAX) return std::nullopt;
  if (expected_.field != nullptr) expected_.field->role = Role::expected;
  if (made_.field != nullptr && made_.field->role != Role::value) {
    made_.field->role = Role::replacement;
  }
  return Value(Value::List{expected_.value, made_.value});
}

}  // namespace faultline::formats
