#include "harness/import/operations/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "harness/import/conventions/function_names.hpp"
#include "harness/import/formats/edn_encode.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/answers.hpp"
#include "harness/import/schema/time_names.hpp"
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
  const unsigned traits = traits_of(f);
  if ((traits & kOnlyReturns) != 0 && (traits & kChanges) == 0) return arguments == 1;
  return arguments == 2 && is_one_of(letters_of(f), {"write", "put", "set", "store"});
}

// The best first: the last ones may be what was there, or came back.
constexpr std::string_view kExpectedNames[] = {"expected", "expect",   "expectedvalue", "old",
                                               "oldvalue", "from",     "compare",       "comparand",
                                               "prev",     "previous", "before",        "current"};
constexpr std::string_view kMadeNames[] = {"new",     "newvalue", "to",          "next",
                                           "desired", "update",   "updated",     "swap",
                                           "set",     "after",    "replacement", "value"};

// Returns the name by which the field competes with others; empty if it has another use.
std::string_view name_as_part(const Field& field) {
  const bool is_part =
      field.role == Role::expected || field.role == Role::replacement || field.role == Role::value;
  if (is_part) return name_of(field.role);
  return field.role == Role::unknown ? std::string_view(field.name) : std::string_view();
}

// "kill-leader" and "stop_partition" do, but "health" and "read-after-heal" do not.
bool names_fault(std::string_view f) {
  static const auto kFaults = words_in(
      "nemesis fault partition isolate heal kill crash pause unpause resume restart reboot "
      "disconnect reconnect clock skew");
  std::string letters = letters_of(f);
  for (const std::string_view prefix : {"start", "stop", "inject", "network", "node"}) {
    if (letters.starts_with(prefix)) letters.erase(0, prefix.size());
  }
  const auto is_first = [&](const std::string& fault) { return letters.starts_with(fault); };
  return letters.empty() ||
         (std::ranges::any_of(kFaults, is_first) && !letters.starts_with("health"));
}

}  // namespace

PartFinder::PartFinder(const Schema& schema, std::vector<Role> usable)
    : schema_(schema), keys_(schema.names(Role::key)), fields_(schema, std::move(usable)) {
  for (const FunctionName& type : schema.types)
    types_[type.name] = {Edn::Kind::text, type.known, {}};
}

Parts PartFinder::parts_of(const Edn& map) {
  Parts parts;
  parts.record = &map;
  flags_.clear();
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
    if (field.role == Role::id && !value.is_nil()) unused_.add(field, value);
  }
  if (!types_.empty() && parts[Role::type] != nullptr) {
    const auto type = types_.find(parts[Role::type]->spelling());
    if (type != types_.end()) parts.set(Role::type, &type->second);
  }
  return parts;
}

const PartFinder::OutcomeName& PartFinder::outcome_name(const Field& field) {
  const auto [known, is_new] = outcome_names_.try_emplace(&field);
  if (is_new) {
    const std::string_view name = name_as_outcome(field);
    known->second = {name, outcome_in("true", name), outcome_in("false", name),
                     says_it_of_some(name) ? functions_of_flag(name) : 0, is_flag_of_trouble(name)};
  }
  return known->second;
}

void PartFinder::see_other(Field& field, const Edn& value, Parts& parts) {
  if (field.role == Role::expected && !schema_.has(field.role) && !value.is_nil())
    unused_.add(field, value);
  if (field.role != Role::unknown && field.role != Role::outcome) return;
  parts.has_unknown = parts.has_unknown || field.role == Role::unknown;
  const OutcomeName& meaning = outcome_name(field);
  const std::string_view name = meaning.functions == 0 ? meaning.name : std::string_view();
  if (value.kind == Edn::Kind::boolean && !meaning.name.empty()) {
    flags_.push_back({&field, &value, &meaning});
    parts.has_flags = true;
    if (!name.empty()) return;
  }
  // A "timeout" that is a number says nothing about the outcome.
  if (field.role == Role::unknown &&
      (name.empty() || meaning.is_weak || outcome_in(value.value(), name) == Outcome::other))
    add_unused(field, value);
  if (value.is_text() && value.name().empty()) return;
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
  if (!is_good || (outcome == Outcome::ok && meaning.is_weak)) return;
  has_http_codes_ = has_http_codes_ || (said.is_integer() && said.integer() >= 200);
  parts.outcome_field = &field;
  parts.outcome = outcome;
  parts.said = &value;
}

void PartFinder::add_unused(const std::string& name, const Edn& value) {
  add_unused(fields_.see(name), value);
}

void PartFinder::add_unused(const Field& field, const Edn& value) {
  if (field.role != Role::unknown || value.is_nil() || (value.is_text() && value.name().empty()))
    return;
  const bool has_parts = value.is_map() && value.items.size() <= 2 * UnusedFields::kMaxParts &&
                         fields_.all().size() < 4 * UnusedFields::kMaxParts;
  unused_.add(field, value, has_parts);
  for (std::size_t i = 0; has_parts && i + 1 < value.items.size(); i += 2)
    add_unused(fmt::format("{}.{}", field.name, value.items[i].spelling()), value.items[i + 1]);
}

void PartFinder::add_unused_arguments(const Parts& parts, Symbol f, unsigned traits) {
  const Role role = parts[Role::args] != nullptr ? Role::args : Role::value;
  const Edn* const object = parts[role];
  if (role == Role::args && !parts.is_given && !object->is_map() &&
      !object->value().items().empty() && (traits & kOnlyReturns) == 0 &&
      object->value().items().back() != parts[Role::value]->value())
    add_unused("args.beside-value", *object);
  if (object == nullptr || !object->is_map() || (traits & kSwaps) != 0) return;
  // Any other object is the value as a whole.
  const bool has_key = parts[Role::key] == nullptr && parts.names(Role::result) &&
                       find_keyword(*object, "key") != nullptr;
  if (role != Role::args && f != f::kTransfer && (traits & kGrants) == 0 && !has_key) return;
  if (object->items.size() > 2 * UnusedFields::kMaxParts)
    return add_unused(fmt::format("{}.others", name_of(role)), *object);
  for (std::size_t i = 0; i + 1 < object->items.size(); i += 2) {
    const std::string_view name = object->items[i].name();
    if (!schema_.is_name_of(Role::key, name) && !schema_.is_name_of(Role::value, name))
      add_unused(fmt::format("{}.{}", name_of(role), name), object->items[i + 1]);
  }
}

void PartFinder::take_flags(const Habits& habits, Symbol f, unsigned traits, Parts& parts) {
  if (!parts.has_flags) return;
  const bool is_read = (traits & kOnlyReturns) != 0 || traits == kReturnsMore;
  const bool is_quiet = parts[Role::error] == nullptr || is_no_error(parts[Role::error]->value());
  for (const auto& [field, value, meaning] : flags_) {
    const bool is_true = value->source == "true";
    const bool is_presence = (meaning->functions & kOnlyReturns) != 0;
    const bool answers = is_presence && traits == kReturnsMore && parts[Role::result] == nullptr;
    if (meaning->functions != 0 && !answers &&
        (traits & (is_presence ? kOnlyReturns : kGrants)) == 0)
      continue;
    field->role = Role::outcome;
    if (answers) parts.set(Role::result, value);
    const Outcome outcome = is_true ? meaning->if_true : meaning->if_false;
    const Bearing bearing =
        is_true || outcome == Outcome::ok ? Bearing::counts : habits.bearing_of(field->name, f);
    if (bearing == Bearing::none || answers) continue;
    parts.is_absent = parts.is_absent || (is_presence && !is_true);
    parts.is_flagged = parts.is_flagged || (!is_presence && meaning->if_true == Outcome::ok);
    // Only the user can have made a flag with an unknown name the outcome.
    parts.has_flag_of_swap |=
        functions_of_flag(field->name) == kSwaps || !is_outcome_name(own_name(field->name));
    if (is_presence || (outcome == Outcome::ok && (meaning->is_weak || meaning->functions != 0)))
      continue;
    // No flag alone drops a read that may have an answer.
    const bool may_be_answer = is_read && outcome != Outcome::ok &&
                               (shows_answer(parts, traits) || (!is_true && meaning->is_weak));
    const bool is_contradicted = outcome == Outcome::info && claims_success(*parts.record);
    if (is_quiet && (bearing == Bearing::doubtful || may_be_answer || is_contradicted)) {
      parts.doubtful_flag = field->name;
    } else if (parts.outcome == Outcome::ok || parts.outcome == Outcome::zero ||
               outcome == Outcome::info ||
               (parts.outcome == Outcome::other && outcome != Outcome::ok)) {
      parts.outcome_field = field;
      parts.outcome = outcome;
      parts.said = value;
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
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    names.push_back(name.starts_with(kMarkPrefix) ? "" : name_as_part(fields_.see(name)));
  }
  const auto take = [&](std::size_t place, Role role) {
    Field& field = fields_.see(map.items[2 * place].name());
    if (field.role != Role::value) field.role = role;
    return map.items[2 * place + 1].value();
  };
  if (const auto at = parts_of_swap(names))
    value = Value::List{take(at->first, Role::expected), take(at->second, Role::replacement)};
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

bool shows_value(const Edn* result) {
  if (result == nullptr || result->is_nil()) return false;
  if (!result->is_map())
    return !is_blank(result) &&
           (!result->is_text() || outcome_in(result->value()) == Outcome::other);
  for (std::size_t i = 0; i + 1 < result->items.size(); i += 2) {
    if (is_one_of(letters_of(result->items[i].name()), {"value", "val", "item", "data"}))
      return shows_value(&result->items[i + 1]);
  }
  return false;
}

bool shows_answer(const Parts& parts, unsigned traits) {
  if (traits == kReturnsMore)
    return parts[Role::result] != nullptr && !parts[Role::result]->is_map();
  if ((traits & kOnlyReturns) == 0) return false;
  return shows_value(parts[Role::result]) || (!parts.is_given && shows_value(parts[Role::value]));
}

bool claims_success(const Edn& map) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const std::string_view name = own_name(map.items[i].name());
    if (is_outcome_name(name) && !trouble_named(name) && functions_of_flag(name) == 0 &&
        is_one_of(letters_of(map.items[i + 1].spelling()), {"true", "ok", "success"}))
      return true;
  }
  return false;
}

bool is_of_nemesis(const Parts& parts, std::string_view f) {
  const Edn* const process = parts[Role::process];
  if (process == nullptr) return false;
  if (process->source == "-1") {
    const bool is_info_event = parts[Role::type] != nullptr && !parts.names(Role::call) &&
                               type_in(*parts[Role::type]) == OpType::info;
    return is_blank(parts[Role::key]) && !is_known_function(f) && (is_info_event || names_fault(f));
  }
  return process->name().size() >= 7 && letters_of(process->name()) == "nemesis";
}

std::string as_field(std::string_view name, const Edn& value) {
  return fmt::format(R"("{}":{})", excerpt(name), value.quoted());
}

std::string found(const Edn* form) {
  return form == nullptr ? "" : ", found " + form->quoted();
}

std::optional<std::pair<std::size_t, std::size_t>> parts_of_swap(
    const std::vector<std::string_view>& names) {
  std::vector<std::string> letters(names.size());
  std::ranges::transform(names, letters.begin(), letters_of);
  const auto* const expected = std::ranges::find_first_of(kExpectedNames, letters);
  const auto* const made = std::ranges::find_first_of(kMadeNames, letters);
  if (expected == std::end(kExpectedNames) || made == std::end(kMadeNames)) return std::nullopt;
  return std::pair(std::ranges::find(letters, *expected) - letters.begin(),
                   std::ranges::find(letters, *made) - letters.begin());
}

}  // namespace faultline::formats
