#include "harness/messages/mapping_lines.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/field_values.hpp"

namespace faultline::messages {
namespace {

Json one_or_list(Json list) {
  return list.size() == 1 ? list.front() : list;
}

Json json_of_field(const MappedField& field) {
  if (field.constant) return *field.constant;
  if (field.at.empty()) return nullptr;
  Json paths = Json::array();
  for (const FieldPath& path : field.at) paths.push_back(path_text(path));
  Json json{{"at", one_or_list(paths)}};
  if (field.plus != 0) json["plus"] = field.plus;
  if (!field.then.empty()) json["then"] = path_text(field.then);
  if (!field.same_as.empty()) json["same_as"] = path_text(field.same_as);
  Json values = Json::array();
  for (const std::string& text : field.is) {
    const Json value = text;
    const std::int64_t number = number_in(&value);
    values.push_back(text.empty() ? Json() : std::to_string(number) == text ? Json(number) : value);
  }
  if (!values.empty()) json["is"] = one_or_list(values);
  return json.size() == 1 ? json.front() : json;
}

void add_fields_to(const MappedFields& fields, Json& object) {
  for (const auto& [role, field] : fields)
    object[std::string(name_of(role))] = json_of_field(field);
}

// Lines never test the values of fields. A `when` of the user that does so stays as it is.
void add_names_to(const KindTest& test, Json& when) {
  if (when.is_object()) return;
  Json names = when.is_array() ? when : when.is_null() ? Json::array() : Json::array({when});
  for (const std::string& name : test.names) {
    if (std::ranges::count(names, Json(name)) == 0) names.push_back(name);
  }
  when = one_or_list(names);
}

void add_lines_to(const Mapping& lines, Json& json) {
  if (!lines.prefix.empty()) json["prefix"] = lines.prefix;
  if (!lines.skipped.empty()) json["skip"] = lines.skipped;
  if (lines.omits_zeros) json["omits_zeros"] = *lines.omits_zeros;
  if (lines.has_receipts) json["receipts"] = *lines.has_receipts;
  if (lines.replies_in_order) json["replies_in_order"] = *lines.replies_in_order;
  if (!lines.fields.empty()) add_fields_to(lines.fields, json["fields"]);
  for (const auto& [kind, one] : lines.kinds) {
    if (one.test.names.empty() && one.fields.empty()) continue;
    Json& object = json["messages"][std::string(name_of(kind))];
    if (!one.test.names.empty()) add_names_to(one.test, object["when"]);
    add_fields_to(one.fields, object);
  }
  for (const auto& [label, test] : lines.labels) add_names_to(test, json["labels"][label]);
}

std::string spaced_text(const Json& json);

std::vector<std::string> member_texts(const Json& json) {
  std::vector<std::string> parts;
  for (const auto& part : json.items())
    parts.push_back((json.is_object() ? spaced_text(part.key()) + ": " : "") +
                    spaced_text(part.value()));
  return parts;
}

std::string spaced_text(const Json& json) {
  if (json.is_object()) return fmt::format("{{{}}}", fmt::join(member_texts(json), ", "));
  if (json.is_array()) return fmt::format("[{}]", fmt::join(member_texts(json), ", "));
  return json.dump(-1, ' ', true, Json::error_handler_t::replace);
}

}  // namespace

Mapping line_for_field(MessageKind kind, FieldRole role, MappedField field) {
  Mapping line;
  (kind == MessageKind::other ? line.fields : line.kinds[kind].fields)[role] = std::move(field);
  return line;
}

Mapping line_for_kind(MessageKind kind, const std::string& on_wire) {
  if (kind == MessageKind::other) return {.labels = {{on_wire, {{on_wire}}}}};
  return {.kinds = {{kind, {{{on_wire}}}}}};
}

void add_lines(const Mapping& lines, Mapping& mapping) {
  for (const auto member :
       {&Mapping::omits_zeros, &Mapping::has_receipts, &Mapping::replies_in_order}) {
    if (lines.*member) mapping.*member = lines.*member;
  }
  if (!lines.prefix.empty()) mapping.prefix = lines.prefix;
  mapping.skipped.insert(mapping.skipped.end(), lines.skipped.begin(), lines.skipped.end());
  for (const auto& [role, field] : lines.fields) mapping.fields[role] = field;
  for (const auto& [kind, one] : lines.kinds) {
    // A name belongs to one kind.
    for (auto& [other, known] : mapping.kinds) {
      std::erase_if(known.test.names, [&names = one.test.names](auto& name) {
        return std::ranges::count(names, name) > 0;
      });
    }
    Mapping::Kind& own = mapping.kinds[kind];
    own.test.names.insert(own.test.names.end(), one.test.names.begin(), one.test.names.end());
    for (const auto& [role, field] : one.fields) own.fields[role] = field;
  }
  mapping.labels.insert(mapping.labels.end(), lines.labels.begin(), lines.labels.end());
}

std::string path_text(const FieldPath& path) {
  if (path.size() == 1 && !path.front().starts_with('/')) return path.front();
  return fmt::format("/{}", fmt::join(path, "/"));
}

std::string lines_text(const Mapping& lines) {
  Json json = Json::object();
  add_lines_to(lines, json);
  return fmt::format("{}", fmt::join(member_texts(json), ", "));
}

// Each kind of message gets a line of its own.
std::string whole_text(const Mapping& given, const Mapping& lines) {
  Json json = Json::parse(given.text, nullptr, false);
  if (!json.is_object()) json = {{"name", json.is_string() ? json : Json(name_of(given.protocol))}};
  add_lines_to(lines, json);
  const Json kinds = json.value("messages", Json::object());
  json.erase("messages");
  std::vector<std::string> parts = member_texts(json);
  if (!kinds.empty()) {
    parts.push_back(
        fmt::format("\"messages\": {{\n    {}\n  }}", fmt::join(member_texts(kinds), ",\n    ")));
  }
  return fmt::format("{{\n  {}\n}}", fmt::join(parts, ",\n  "));
}

}  // namespace faultline::messages
