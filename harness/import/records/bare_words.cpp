#include "harness/import/records/bare_words.hpp"

#include <algorithm>
#include <initializer_list>

#include "harness/import/records/json_parser.hpp"

namespace faultline::formats {
namespace {

// Its items are separated by commas, or by blanks, as Go prints them.
Edn bare_list(std::string_view list, Record& record) {
  std::string_view items = list.substr(1, list.size() - 2);
  if (items.starts_with(' ') && items.ends_with(' ')) items = without_blanks(items);  // [ 1 ]
  const char between = items.find(',') == std::string_view::npos ? ' ' : ',';
  Edn form{Edn::Kind::vector, list, {}};
  while (!items.empty()) {
    const std::string_view item = items.substr(0, items.find(between));
    items.remove_prefix(std::min(items.size(), item.size() + 1));
    form.items.push_back(bare_value(item, record));
  }
  return form;
}

}  // namespace

std::string_view without_blanks(std::string_view text) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r'; };
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  return text;
}

Edn bare_value(std::string_view value, Record& record) {
  value = without_blanks(value);
  const auto is = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::count(words, value) > 0;
  };
  if (value.size() > 1 && value.front() == value.back() && (value[0] == '"' || value[0] == '\'')) {
    Edn text;
    std::size_t end = 0;
    const bool is_json = value[0] == '"' && JsonParser(value).parse(end, text, record);
    if (is_json && end == value.size()) return text;
    return {Edn::Kind::text, value.substr(1, value.size() - 2), {}};
  }
  if (value.starts_with('[') && value.ends_with(']') &&
      value.find_first_of("[{(\"", 1) == std::string_view::npos) {
    return bare_list(value, record);
  }
  if (is({"", "null", "nil", "None", "<nil>", "~", "undefined"}))
    return {Edn::Kind::nil, "null", {}};
  if (is({"true", "True", "TRUE"})) return {Edn::Kind::boolean, "true", {}};
  if (is({"false", "False", "FALSE"})) return {Edn::Kind::boolean, "false", {}};
  return {kind_of_number(value).value_or(Edn::Kind::text), value, {}};
}

}  // namespace faultline::formats
