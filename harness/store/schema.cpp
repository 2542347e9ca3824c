#include "harness/store/schema.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// Each list is in the order of its enumeration.
constexpr std::string_view kRoleNames[] = {
    "f",       "process", "key",  "value",  "args",     "expected", "new",   "result", "type",
    "outcome", "error",   "call", "return", "duration", "time",     "index", "id",     "ignored"};
constexpr std::string_view kTypeNames[] = {"invoke", "return", "ok", "fail", "info"};
constexpr std::string_view kNilReadsNames[] = {"absent", "ignored"};
constexpr std::string_view kWrittenValueNames[] = {"invoked", "completed"};
constexpr std::string_view kKeysNames[] = {"in-values", "in-fields"};
constexpr std::string_view kReturnedNames[] = {"before", "after", "ignored"};
constexpr std::string_view kUnclearEndsNames[] = {"info", "answer"};
constexpr std::string_view kOperationsNames[] = {"literal", "versioned"};
constexpr std::string_view kUnitNames[] = {"ns", "us", "ms", "s"};
constexpr Duration kNamedUnits[] = {1, kMicrosecond, kMillisecond, kSecond};

// The other roles depend on the fields beside them: "duration" is not used if there is a "return".
constexpr Role kRolesByName[] = {Role::f,    Role::process, Role::key,  Role::value,
                                 Role::args, Role::result,  Role::type, Role::error,
                                 Role::time, Role::index};

template <class Enum>
std::optional<Enum> named_in(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

// Calls see(option, member, names) for each option that takes one of a few names.
void for_each_choice(auto& schema, const auto& see) {
  see("--keys", schema.keys, kKeysNames);
  see("--nil-reads", schema.nil_reads, kNilReadsNames);
  see("--written-value", schema.written_value, kWrittenValueNames);
  see("--returned", schema.returned, kReturnedNames);
  see("--unclear-ends", schema.unclear_ends, kUnclearEndsNames);
  see("--operations", schema.operations, kOperationsNames);
}

std::vector<std::string> split_at_commas(std::string_view text) {
  std::vector<std::string> parts(1);
  for (const char c : text) {
    if (c == ',') {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

// Takes "f=op,key=account". A comma that no "=" follows is a part of a name.
bool take_fields(std::string_view text, Schema& schema) {
  std::vector<std::string> pairs;
  for (const std::string& part : split_at_commas(text)) {
    if (part.find('=') != std::string::npos) {
      pairs.push_back(part);
    } else if (pairs.empty()) {
      return false;
    } else {
      pairs.back() += ',' + part;
    }
  }
  for (const std::string& pair : pairs) {
    std::string left = pair.substr(0, pair.find('='));
    std::string right = pair.substr(left.size() + 1);
    // "observed=result" can mean only one thing, too.
    if (!named_in<Role>(kRoleNames, left)) std::swap(left, right);
    const std::optional<Role> role = named_in<Role>(kRoleNames, left);
    if (!role || right.empty()) return false;
    const auto known = std::ranges::find(schema.fields, right, &Field::name);
    if (known != schema.fields.end() && known->role != *role) return false;
    schema = schema.with(right, *role);
  }
  return true;
}

bool take_names(std::string_view text, std::vector<FunctionName>& names) {
  for (const std::string& pair : split_at_commas(text)) {
    const std::size_t sign = pair.find('=');
    if (sign == std::string::npos || sign == 0 || sign + 1 == pair.size()) return false;
    FunctionName function{pair.substr(0, sign), pair.substr(sign + 1)};
    if (std::ranges::count(names, function.name, &FunctionName::name) > 0) return false;
    names.push_back(std::move(function));
  }
  return true;
}

std::string_view known_name(const std::vector<FunctionName>& names, std::string_view name) {
  const auto found = std::ranges::find(names, name, &FunctionName::name);
  return found == names.end() ? name : found->known;
}

std::vector<std::string> as_pairs(const std::vector<FunctionName>& names) {
  std::vector<std::string> pairs;
  pairs.reserve(names.size());
  for (const FunctionName& each : names) pairs.push_back(each.known + '=' + each.name);
  return pairs;
}

bool take_units(std::string_view text, Schema& schema) {
  for (const std::string& name : split_at_commas(text)) {
    const auto place = named_in<std::size_t>(kUnitNames, name);
    if (!place) return false;
    schema.time_units.push_back(kNamedUnits[*place]);
  }
  return schema.time_units.size() <= 2;
}

// Returns what the option takes if the value is wrong, and otherwise an empty text.
std::string take_option(std::string_view option, std::string_view value, Schema& schema) {
  if (option == "--field") {
    if (take_fields(value, schema)) return "";
    return fmt::format("ROLE=NAME, with one role for each name; the roles are {}",
                       fmt::join(kRoleNames, ", "));
  }
  if (option == "--function") {
    return take_names(value, schema.functions)
               ? ""
               : "FUNCTION=NAME, such as read=fetch, each name once";
  }
  if (option == "--type") {
    const auto is_type = [](const FunctionName& each) {
      return named_in<int>(kTypeNames, each.known).has_value();
    };
    if (take_names(value, schema.types) && std::ranges::all_of(schema.types, is_type)) return "";
    return fmt::format("TYPE=WORD, each word once; the types are {}", fmt::join(kTypeNames, ", "));
  }
  if (option == "--columns") {
    schema.columns = split_at_commas(value);
    return schema.columns.size() > 1 ? "" : "names separated by commas, such as f,call,return";
  }
  if (option == "--time-unit") {
    return take_units(value, schema) ? "" : "ns, us, ms or s, or two of them, such as s,ms";
  }
  std::string expected = "an option that says how to read a history";
  for_each_choice(schema, [&]<class Enum>(std::string_view name, std::optional<Enum>& choice,
                                          std::span<const std::string_view> names) {
    if (name != option) return;
    choice = named_in<Enum>(names, value);
    expected = choice ? ""
                      : fmt::format("{} or {}", fmt::join(names.first(names.size() - 1), ", "),
                                    names.back());
  });
  return expected;
}

}  // namespace

std::string_view name_of(Role role) {
  return role == Role::unknown ? "" : kRoleNames[static_cast<std::size_t>(role)];
}

Role Schema::role_of(std::string_view name) const {
  const auto listed = std::ranges::find(fields, name, &Field::name);
  if (listed != fields.end()) return listed->role;
  for (const Role role : kRolesByName) {
    if (name_of(role) == name) return has(role) ? Role::ignored : role;
  }
  return Role::unknown;
}

bool Schema::is_name_of(Role role, std::string_view name) const {
  const auto is_it = [&](const Field& field) { return field.role == role && field.name == name; };
  return name == name_of(role) || std::ranges::any_of(fields, is_it);
}

std::string_view Schema::first(Role role) const {
  const auto found = std::ranges::find(fields, role, &Field::role);
  return found == fields.end() ? std::string_view() : found->name;
}

std::vector<std::string> Schema::names(Role role) const {
  std::vector<std::string> all;
  for (const Field& field : fields) {
    if (field.role == role) all.push_back(field.name);
  }
  return all;
}

std::string_view Schema::function(std::string_view name) const {
  return known_name(functions, name);
}

std::string_view Schema::type(std::string_view word) const {
  return known_name(types, word);
}

Schema Schema::with(std::string_view name, Role role) const {
  Schema other = *this;
  std::erase_if(other.fields, [&](const Field& field) { return field.name == name; });
  other.fields.push_back({std::string(name), role});
  return other;
}

bool Schema::is_of_operations() const {
  const bool ends = has(Role::duration) && (has(Role::end) || has(Role::time));
  return has(Role::f) && (has(Role::call) || ends);
}

bool Schema::is_plain() const {
  const auto is_usual = [](const Field& field) { return field.name == name_of(field.role); };
  return columns.empty() && functions.empty() && types.empty() &&
         std::ranges::all_of(fields, is_usual);
}

Result<Schema> schema_of(const SchemaOptions& options) {
  Schema schema;
  for (const auto& [option, value] : options) {
    const std::string expected = take_option(option, value, schema);
    if (expected.empty()) continue;
    return Error{fmt::format("{} {}: expected {}", printable(option), printable(value), expected)};
  }
  return schema;
}

SchemaOptions options_of(const Schema& schema) {
  std::vector<Field> fields = schema.fields;
  std::ranges::stable_sort(fields, {}, &Field::role);
  std::vector<std::string> pairs;
  for (const Field& field : fields) {
    if (field.role == Role::unknown || field.name.empty()) continue;
    pairs.push_back(fmt::format("{}={}", name_of(field.role), field.name));
  }
  std::vector<std::string> units;
  for (const Duration unit : schema.time_units) {
    units.emplace_back(kUnitNames[std::ranges::find(kNamedUnits, unit) - std::begin(kNamedUnits)]);
  }
  SchemaOptions options;
  const auto add = [&](const char* option, const std::vector<std::string>& values) {
    if (!values.empty()) options.emplace_back(option, fmt::to_string(fmt::join(values, ",")));
  };
  add("--columns", schema.columns);
  add("--field", pairs);
  add("--function", as_pairs(schema.functions));
  add("--type", as_pairs(schema.types));
  add("--time-unit", units);
  for_each_choice(schema, [&](const char* option, auto choice, const auto& names) {
    if (choice) options.emplace_back(option, names[static_cast<std::size_t>(*choice)]);
  });
  return options;
}

std::string typed_options(const Schema& schema) {
  std::string text;
  for (const auto& [option, value] : options_of(schema)) {
    text += fmt::format("{}{} {}", text.empty() ? "" : " ", option, shell_word(printable(value)));
  }
  return text;
}

std::string description_of(const Schema& schema) {
  const std::vector<std::string> unknown = schema.names(Role::unknown);
  if (unknown.empty()) return typed_options(schema);
  return fmt::format("{}  # not used: {}", typed_options(schema),
                     printable(fmt::to_string(fmt::join(unknown, ", "))));
}

std::string misfit_of(const Schema& given, const Schema& used) {
  std::vector<std::string_view> names;
  for (const Field& field : used.fields) names.push_back(field.name);
  for (const Field& field : given.fields) {
    const auto found = std::ranges::find(used.fields, field.name, &Field::name);
    const bool is_there = found != used.fields.end();
    if (field.role == Role::ignored || (is_there && found->role != Role::unknown)) continue;
    const std::string option = typed_options({.fields = {field}});
    if (names.empty()) return option + ": the fields of this format have no names";
    if (is_there) return option + ": this role is not needed, given the other fields";
    return fmt::format("{}: there is no such field; there are: {}", option,
                       printable(fmt::to_string(fmt::join(names, ", "))));
  }
  if (!given.columns.empty() && used.columns.empty()) return "--columns: it is not a table";
  if (!given.types.empty() && !used.has(Role::type))
    return "--type: no field has the types; --field type=NAME names it";
  if (given.time_units.empty()) return "";
  if (used.time_units.empty()) return "--time-unit: no field has times that are plain numbers";
  const bool has_two = given.time_units.front() != given.time_units.back();
  const bool is_used = !has_two || used.has(Role::duration) || used.time_units.size() == 2;
  return is_used ? "" : "--time-unit: all its times have the same unit";
}

Field& SeenFields::find(std::string_view name) {
  constexpr std::size_t kMost = 100;
  constexpr std::size_t kLongestName = 200;
  for (std::size_t i = 0; i < order_.size(); ++i) {
    if (order_[i]->name != name) continue;
    next_ = i + 1;
    return *order_[i];
  }
  Role role = schema_.role_of(name);
  if (role != Role::ignored && std::ranges::count(usable_, role) == 0) role = Role::unknown;
  const bool is_surplus = order_.size() >= kMost || name.size() > kLongestName || name.empty();
  if (role == Role::unknown && is_surplus) return surplus_;
  order_.push_back(&fields_.emplace_back(Field{std::string(name), role}));
  next_ = order_.size();
  return fields_.back();
}

}  // namespace faultline
