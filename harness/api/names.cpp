#include "harness/api/names.hpp"

#include <algorithm>
#include <cctype>

#include "harness/api/json_nesting.hpp"

namespace faultline::api {
namespace {

void visit_leaves(const Json& json, const Leaf& place,
                  const std::function<void(const Leaf&, const Json&)>& visit) {
  if (json.is_null()) return;
  if (json.is_primitive()) return visit(place, json);
  for (const auto& [key, part] : json.items()) {
    const std::string step = pointer_step(key);
    visit_leaves(part,
                 json.is_array()
                     ? Leaf{place.pointer + step, place.path + "/*", place.name, place.parent}
                     : Leaf{place.pointer + step, place.path + step, key, place.name},
                 visit);
  }
}

}  // namespace

std::vector<std::string> words_in(std::string_view name) {
  std::vector<std::string> words;
  unsigned char before = ' ';
  for (const unsigned char c : name) {
    const bool begins =
        std::isalnum(before) == 0 || (std::isupper(c) != 0 && std::isupper(before) == 0);
    before = c;
    if (std::isalnum(c) == 0) continue;
    if (begins) words.emplace_back();
    words.back() += static_cast<char>(std::tolower(c));
  }
  for (std::string& word : words) {
    if (word.size() > 2 && word.ends_with('s')) word.pop_back();
  }
  return words;
}

bool fits_pattern(std::string_view pattern, std::string_view text) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  for (; star != std::string_view::npos; star = pattern.find('*')) {
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  return text.ends_with(pattern);
}

bool names_field(std::string_view pattern, std::string_view field) {
  if (pattern.starts_with('/')) field.remove_prefix(field.find(' ') + 1);
  if (field.ends_with(' ')) field.remove_suffix(1);
  return fits_pattern(pattern, field);
}

bool covers_field(const std::vector<std::string>& patterns, std::string_view field) {
  for (std::size_t end = field.size(); end != std::string_view::npos; end = field.rfind('/')) {
    field = field.substr(0, end);
    if (std::ranges::any_of(patterns, [&](const auto& one) { return names_field(one, field); }))
      return true;
  }
  return false;
}

std::string pointer_step(std::string_view key) {
  std::string step = "/";
  for (const char c : key) step += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
  return step;
}

void for_each_leaf(const Json& json, const std::function<void(const Leaf&, const Json&)>& visit) {
  visit_leaves(json, {}, visit);
}

std::string json_text(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string bare_text(const Json& json) {
  return json.is_string() ? json.get<std::string>() : json_text(json);
}

Json json_or_text(const std::string& text) {
  constexpr int kMaxDepth = 100;
  if (find_deep_nesting(text, kMaxDepth)) return text;
  Json json = Json::parse(text, nullptr, false);
  if (json.is_discarded()) return text;
  return json;
}

}  // namespace faultline::api
