#include "harness/verdict/expected_result.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>

namespace faultline {
namespace {

// Reads "7", "07", "+7", "7.0" and "0x7".
std::optional<std::int64_t> whole_number_in(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  const bool is_hexadecimal = text.starts_with("0x");
  if (is_hexadecimal) text.remove_prefix(2);
  std::int64_t number = 0;
  const auto [end, error] =
      std::from_chars(text.begin(), text.end(), number, is_hexadecimal ? 16 : 10);
  const std::string_view rest(end, text.end());
  const bool is_whole =
      rest.empty() || (rest.front() == '.' && rest.find_first_not_of('0', 1) == std::string::npos);
  return error == std::errc() && is_whole ? std::optional(number) : std::nullopt;
}

// Returns the value that a result without texts would have.
Value without_texts(const Value& value) {
  if (value.is_text()) {
    const std::optional<std::int64_t> number = whole_number_in(value.text());
    return number ? Value(*number) : value.text() == "nil" ? Value() : value;
  }
  if (!value.is_list()) return value;
  Value::List items;
  for (const Value& item : value.list()) {
    if (!item.is_text()) items.push_back(without_texts(item));
    std::istringstream words(item.is_text() ? item.text() : "");
    for (std::string word; words >> word;) items.push_back(without_texts(word));
  }
  return items;
}

// Returns the value with its numbers as texts, since a client may return "7" for 7.
Value without_numbers(const Value& value) {
  if (value.is_integer()) return value.to_string();
  if (!value.is_list() && !value.is_pair()) return value;
  Value::List items = value.items();
  for (Value& item : items) item = without_numbers(item);
  return items;
}

}  // namespace

bool is_expected_result(const Value& expected, const Value& result, bool is_set) {
  const auto is_same = [is_set](const Value& one, const Value& other) {
    if (!is_set) return one == other;
    Value::List members = one.items();
    Value::List others = other.items();
    std::sort(members.begin(), members.end());
    std::sort(others.begin(), others.end());
    return members == others;
  };
  return is_same(without_texts(expected), result) ||
         is_same(without_numbers(expected), without_numbers(result));
}

}  // namespace faultline
