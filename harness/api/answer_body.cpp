#include "harness/api/answer_body.hpp"

#include <sstream>

#include "harness/api/names.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/json/long_numbers.hpp"

namespace faultline::api {
namespace {

Json exact_json_or_text(const std::string& text) {
  Json json = json_or_text(text);
  if (json.is_string()) return json;
  std::string quoted;
  const char* rest = text.data();
  for (const std::string_view number : long_numbers_in(text)) {
    quoted.append(rest, number.data()).append("\"").append(number).append("\"");
    rest = number.data() + number.size();
  }
  return quoted.empty() ? json : json_or_text(quoted.append(rest, text.data() + text.size()));
}

}  // namespace

Json body_of_answer(const std::string& text, bool is_list) {
  Json whole = exact_json_or_text(text);
  if (is_list && whole.is_object()) return Json::array({std::move(whole)});
  if (!whole.is_string()) return whole;
  Json items = Json::array();
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (trimmed(line).empty()) continue;
    items.push_back(exact_json_or_text(line));
    if (!items.back().is_structured()) return whole;
  }
  return items.empty() ? whole : items;
}

}  // namespace faultline::api
