#include "harness/json/json_value.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/json/long_numbers.hpp"

namespace faultline {
namespace {

constexpr int kDeepest = 256;

// Returns the JSON with its members in order, and its whole numbers as integers. An integer beyond
// 64 bits has become a float in the parser and lost digits, so it could pass for another one.
std::optional<Json> in_one_spelling(const Json& json, int depth, bool trusts_floats) {
  if (json.is_number_float()) {
    const double number = json.get<double>();
    if (std::abs(number) >= 0x1p63) return trusts_floats ? std::optional(json) : std::nullopt;
    return std::trunc(number) == number ? Json(static_cast<std::int64_t>(number)) : json;
  }
  if (!json.is_structured()) return json;
  if (depth == kDeepest) return std::nullopt;
  Json items = Json::array();
  std::map<std::string, Json> members;
  for (auto it = json.begin(); it != json.end(); ++it) {
    std::optional<Json> part = in_one_spelling(*it, depth + 1, trusts_floats);
    if (!part) return std::nullopt;
    if (json.is_object())
      members.emplace(it.key(), std::move(*part));
    else
      items.push_back(std::move(*part));
  }
  return json.is_object() ? Json(std::move(members)) : std::move(items);
}

template <typename Integer>
bool fits(std::string_view number) {
  Integer ignored = 0;
  return std::from_chars(number.begin(), number.end(), ignored).ec == std::errc();
}

// No double needs more than 17 digits, so more come from a decimal type.
bool loses_digits(std::string_view number) {
  constexpr std::ptrdiff_t kDigitsOfDouble = 17;
  if (std::ssize(number) <= kDigitsOfDouble) return false;
  if (number.find_first_of(".eE") == std::string_view::npos)
    return !fits<std::int64_t>(number) && !fits<std::uint64_t>(number);
  std::string_view digits = number.substr(0, number.find_first_of("eE"));
  digits.remove_prefix(std::min(digits.find_first_not_of("-.0"), digits.size()));
  digits = digits.substr(0, digits.find_last_not_of(".0") + 1);
  return std::ssize(digits) - std::ranges::count(digits, '.') > kDigitsOfDouble;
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
  const std::optional<Json> spelt = in_one_spelling(json, 0, false);
  return spelt ? std::optional(of_spelt(*spelt)) : std::nullopt;
}

std::optional<Value> any_value(const Json& json, std::string_view source) {
  if (std::optional<Value> value = any_value(json)) return value;
  const std::optional<Json> spelt =
      long_numbers_in(source).empty() ? in_one_spelling(json, 0, true) : std::nullopt;
  return spelt ? std::optional(of_spelt(*spelt)) : std::nullopt;
}

std::vector<std::string_view> long_numbers_in(std::string_view json) {
  std::vector<std::string_view> numbers;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') {
      for (++at; at < json.size() && json[at] != '"'; ++at) at += json[at] == '\\' ? 1U : 0U;
    } else if (json[at] == '-' || (json[at] >= '0' && json[at] <= '9')) {
      const std::string_view number =
          json.substr(at, json.find_first_not_of("+-.0123456789eE", at) - at);
      if (loses_digits(number)) numbers.push_back(number);
      at += number.size() - 1;
    }
  }
  return numbers;
}

}  // namespace faultline
