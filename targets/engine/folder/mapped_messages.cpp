#include "targets/engine/folder/mapped_messages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/field_values.hpp"

namespace faultline::folder {
namespace {

using messages::FieldPath;
using messages::FieldRole;

// Takes a name, or a JSON pointer such as "/snapshot/index".
FieldPath field_path_in(const std::string& text) {
  if (!text.starts_with('/')) return {text};
  FieldPath path;
  std::istringstream parts(text.substr(1));
  for (std::string part; std::getline(parts, part, '/');) path.push_back(part);
  return path;
}

FieldPath read_field_path(const Place& place) {
  const std::string text = place.value().is_boolean() ? "" : messages::scalar_text(&place.value());
  if (text.empty() || text == "/")
    place.refuse("expected the name or the number of a field, or a pointer to it");
  return field_path_in(text == "/" ? "" : text);
}

std::vector<Place> one_or_several(const Place& place, std::string_view expected) {
  return place.value().is_array() ? place.items(expected) : std::vector{place};
}

std::vector<std::string> read_compared_values(const Place& place) {
  constexpr const char* kExpected = "a text, a number, true, false or null";
  std::vector<std::string> texts;
  for (const Place& item : one_or_several(place, kExpected)) {
    if (item.value().is_structured()) item.refuse(fmt::format("expected {}", kExpected));
    texts.push_back(messages::scalar_text(&item.value()));
  }
  return texts;
}

messages::MappedField read_field_form(const Place& place, FieldRole role) {
  using enum FieldRole;
  const auto is_among = [role](std::initializer_list<FieldRole> roles) {
    return std::ranges::count(roles, role) > 0;
  };
  const bool is_flag = is_among({ok, refused, pre_vote, done});
  messages::MappedField field;
  if (place.value().is_null()) return field;
  if (place.value().is_boolean() && is_flag) return {.constant = place.value().get<bool>()};
  std::optional<Place> paths = place;
  if (place.value().is_object()) {
    Fields keys(place, "");
    paths = keys.need("at", "the field");
    const auto key = [&](const char* name, bool fits, const char* what) {
      auto found = keys.find(name);
      if (found && !fits) found->refuse(fmt::format("this is only for {}", what));
      return found;
    };
    const bool is_round = is_among({term, last_log_term, prev_log_term, last_included_term, ballot,
                                    accepted_ballot, entry_term});
    const bool is_index = is_among({last_log_index, prev_log_index, commit, last_included_index,
                                    match_index, refused_index, slot, first_slot, entry_index});
    if (const auto plus = key("plus", is_index || is_round, "an index or a term"))
      field.plus = plus->whole(-1000, 1000).value_or(0);
    if (const auto then = key("then", is_round, "a term or a ballot"))
      field.then = read_field_path(*then);
    if (const auto values = key("is", is_flag || role == entry_type, "a flag"))
      field.is = read_compared_values(*values);
    if (const auto other = key("same_as", is_flag, "a flag"))
      field.same_as = read_field_path(*other);
    keys.refuse_unknown();
  }
  if (!paths) return field;
  for (const Place& path : one_or_several(*paths, "fields"))
    field.at.push_back(read_field_path(path));
  return field;
}

void read_mapped_field(const std::string& name, const Place& place,
                       messages::MappedFields& fields) {
  if (const std::optional<FieldRole> role = messages::field_role_named(name)) {
    fields[*role] = read_field_form(place, *role);
    return;
  }
  std::vector<std::string> known;
  for (std::size_t i = 0; i < messages::kFieldRoles; ++i)
    known.emplace_back(name_of(static_cast<FieldRole>(i)));
  refuse_name(place, "field", name, known);
}

messages::KindTest read_kind_test(const Place& place) {
  constexpr const char* kExpected =
      R"(a kind on the wire, or values of fields such as {"type": 3})";
  if (!place.value().is_object()) return {scalars_in(place, kExpected)};
  messages::KindTest test;
  for (const auto& [name, value] : Fields(place, kExpected).all())
    test.values.emplace_back(field_path_in(name == "/" ? "" : name), read_compared_values(value));
  if (test.values.empty()) place.refuse(fmt::format("expected {}", kExpected));
  return test;
}

void read_message_kinds(const Place& place, messages::Mapping& mapping) {
  std::vector<std::string> known;
  for (auto kind = MessageKind::pre_vote; kind != MessageKind::other;
       kind = static_cast<MessageKind>(static_cast<int>(kind) + 1)) {
    if (belongs_to(kind, mapping.protocol)) known.emplace_back(name_of(kind));
  }
  for (const auto& [name, value] : Fields(place, R"({"vote": {"when": "AskVote"}})").all()) {
    if (std::ranges::count(known, name) == 0) {
      refuse_name(value, "kind of message", name, known);
      continue;
    }
    messages::Mapping::Kind& kind = mapping.kinds[*message_kind_named(name)];
    for (const auto& [field, path] :
         Fields(value, R"({"when": "AskVote", "term": "epoch"})").all()) {
      if (field == "when") kind.test = read_kind_test(path);
      if (field != "when") read_mapped_field(field, path, kind.fields);
    }
  }
}

}  // namespace

void refuse_name(const Place& place, std::string_view what, const std::string& name,
                 const std::vector<std::string>& known) {
  const std::string closest = closest_name(name, known);
  place.refuse(fmt::format("there is no {} '{}'; {}", what, printable(name),
                           closest.empty() ? fmt::format("there are: {}", fmt::join(known, ", "))
                                           : fmt::format("did you mean '{}'?", closest)));
}

std::vector<std::string> scalars_in(const Place& place, std::string_view expected) {
  std::vector<std::string> texts;
  for (const Place& item : one_or_several(place, expected)) {
    texts.push_back(messages::scalar_text(&item.value()));
    if (texts.back().empty()) item.refuse(fmt::format("expected {}", expected));
  }
  return texts;
}

void read_mapped_messages(Fields& fields, messages::Mapping& mapping) {
  if (const auto kinds = fields.find("messages")) read_message_kinds(*kinds, mapping);
  if (const auto paths = fields.find("fields")) {
    for (const auto& [name, path] : Fields(*paths, R"({"term": "epoch"})").all())
      read_mapped_field(name, path, mapping.fields);
  }
  if (const auto labels = fields.find("labels")) {
    for (const auto& [name, test] : Fields(*labels, R"({"proposal": {"type": 2}})").all()) {
      if (name.empty() || name.find_first_of(" ,") != std::string::npos || printable(name) != name)
        test.refuse("a label is one word");
      mapping.labels.emplace_back(name, read_kind_test(test));
    }
  }
  if (const auto list = fields.find("batch")) mapping.batch = read_field_path(*list);
  if (const auto types = fields.find("member_entries"))
    mapping.member_entries = scalars_in(*types, "the types of the entries that change the members");
}

}  // namespace faultline::folder
