#include "harness/import/formats/literal_value.hpp"

#include <algorithm>
#include <stdexcept>

#include "harness/json/long_numbers.hpp"

namespace faultline::formats {
namespace {

Value fitting_value(const Json& json, std::string_view source) {
  std::optional<Value> value = any_value(json, source);
  if (!value) throw std::range_error("a number is too large, or a value is nested too deeply");
  return std::move(*value);
}

// A number that JSON cannot spell, such as the ratio 2/3, stays a text.
Value literal_number(const Edn& form) {
  if (const auto number = form.integer()) return *number;
  const Json json = Json::parse(form.source, nullptr, false);
  return json.is_number() ? fitting_value(json, form.source) : Value(form.source);
}

}  // namespace

Value literal_object(const NamedForms& members) {
  Json object = Json::object();
  for (const auto& [name, form] : members) object[name] = to_json(literal_value(*form));
  return fitting_value(object, "");
}

std::string name_of_member(const Edn& key) {
  return key.is_text() ? key.text() : std::string(key.spelling());
}

Value literal_value(const Edn& form) {
  if (form.kind == Edn::Kind::tagged) return literal_value(form.untagged());
  if (form.kind == Edn::Kind::boolean) return Value::of_json(form.value().text());
  if (form.is_number()) return literal_number(form);
  if (form.kind == Edn::Kind::text && form.source.starts_with('{')) {  // in the cell of a table
    const Json json = Json::parse(form.source, nullptr, false);
    if (json.is_object()) return fitting_value(json, form.source);
  }
  if (form.is_map()) {
    NamedForms members;
    for (std::size_t i = 0; i + 1 < form.items.size(); i += 2)
      members.emplace_back(name_of_member(form.items[i]), &form.items[i + 1]);
    return literal_object(members);
  }
  if (form.items.empty()) return form.value();
  Value::List items;
  for (const Edn& item : form.items) items.push_back(literal_value(item));
  if (!form.is_sequence()) std::ranges::sort(items);
  return items;
}

}  // namespace faultline::formats
