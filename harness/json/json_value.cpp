#include "harness/json/json_value.hpp"

#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace faultline {
namespace {

constexpr int kDeepest = 256;

// Returns the JSON with its members in order, and its whole numbers as integers. A number beyond 64
// bits has lost digits in the parser, so it could pass for another one, and is refused.
std::optional<Json> in_one_spelling(const Json& json, int depth) {
  if (json.is_number_float()) {
    const double number = json.get<double>();
    if (std::abs(number) >= 0x1p63) return std::nullopt;
    return std::trunc(number) == number ? Json(static_cast<std::int64_t>(number)) : json;
  }
  if (!json.is_structured()) return json;
  if (depth == kDeepest) return std::nullopt;
  Json items = Json::array();
  std::map<std::string, Json> members;
  for (auto it = json.begin(); it != json.end(); ++it) {
    std::optional<Json> part = in_one_spelling(*it, depth + 1);
    if (!part) return std::nullopt;
    if (json.is_object())
      members.emplace(it.key(), std::move(*part));
    else
      items.push_back(std::move(*part));
  }
  return json.is_object() ? Json(std::move(members)) : std::move(items);
}

Value of_spelt(const Json& json) {
  if (!json.is_array()) {
    std::optional<Value> plain = to_value(json);
    if (plain) return std::move(*plain);
    return Value::of_json(json.dump(-1, ' ', false, Json::error_handler_t::replace));
  }
  Value::List items;
  for (const Json& item : json) items.push_back(of_spelt(item));
  return items;
}

std::optional<Value> to_value_below(const Json& json, int depth) {
  if (json.is_null()) return Value();
  if (json.is_string()) return Value(json.get_ref<const std::string&>());
  if (json.is_number_unsigned() && !std::in_range<std::int64_t>(json.get<std::uint64_t>())) {
    return std::nullopt;
  }
  if (json.is_number_integer()) return Value(json.get<std::int64_t>());
  if (!json.is_array() || depth == kDeepest) return std::nullopt;
  Value::List items;
  items.reserve(json.size());
  for (const Json& item : json) {
    std::optional<Value> value = to_value_below(item, depth + 1);
    if (!value) return std::nullopt;
    items.push_back(std::move(*value));
  }
  return Value(std::move(items));
}

}  // namespace

Json to_json(const Value& value) {
  if (value.is_nothing()) return nullptr;
  if (value.is_integer()) return value.integer();
  if (value.is_text()) return value.text();
  if (value.is_json()) return Json::parse(value.json());
  Json array = Json::array();
  for (const Value& item : value.items()) array.push_back(to_json(item));
  return array;
}

std::optional<Value> to_value(const Json& json) {
  return to_value_below(json, 0);
}

std::optional<Value> any_value(const Json& json) {
  const std::optional<Json> spelt = in_one_spelling(json, 0);
  return spelt ? std::optional(of_spelt(*spelt)) : std::nullopt;
}

}  // namespace faultline
