#include "harness/messages/wire/url_fields.hpp"

#include <charconv>
#include <map>

#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

// Returns the text before the first separator, and removes both from `text`.
std::string_view take_url_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

Json url_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::uint8_t code = 0;
    const char* digits = text.data() + i + 1;
    if (text[i] == '%' && i + 2 < text.size() &&
        std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2) {
      decoded += static_cast<char>(code);
      i += 2;
    } else {
      decoded += text[i] == '+' ? ' ' : text[i];
    }
  }
  return text_or_binary(decoded);
}

Json form_value(std::string_view text) {
  // Python's urlencode() writes the capital letters.
  if (text == "true" || text == "True") return true;
  if (text == "false" || text == "False") return false;
  const std::optional<Json> number = read_json_value(text);
  return number && number->is_number() ? *number : url_decoded(text);
}

}  // namespace

std::string kind_of_target(std::string_view target) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr auto kNowhere = std::string_view::npos;
  if (target.starts_with("http://"))
    target.remove_prefix(std::min(target.find('/', 7), target.size()));
  std::string kind;
  for (std::string_view path = take_url_part(target, '?'); !path.empty();) {
    const bool has_slash = path.find('/') != kNowhere;
    const std::string_view segment = take_url_part(path, '/');
    const bool is_version = segment.starts_with('v') && segment.size() <= 3 &&
                            segment.find_first_not_of(kDigits, 1) == kNowhere;
    kind += is_version || segment.find_first_of(kDigits) == kNowhere ? segment : "#";
    if (has_slash) kind += '/';
  }
  return kind_word(kind);
}

Json form_fields(std::string_view form) {
  WireMembers members;
  std::map<std::string_view, std::size_t> places;
  for (std::size_t count = 0; !form.empty() && count < kMaxWireValues; ++count) {
    std::string_view value = take_url_part(form, '&');
    const std::string_view name = take_url_part(value, '=');
    if (name.empty()) continue;
    const auto [place, is_new] = places.emplace(name, members.size());
    if (is_new) {
      members.emplace_back(key_text(url_decoded(name)), form_value(value));
      continue;
    }
    Json& repeated = members[place->second].second;
    if (!repeated.is_array()) repeated = Json::array({std::move(repeated)});
    repeated.push_back(form_value(value));
  }
  return object_of(std::move(members));
}

bool looks_like_form(std::string_view text) {
  if (text.empty() || text.find_first_of(" \t\r\n\"<{") != std::string_view::npos) return false;
  while (!text.empty()) {
    const std::string_view part = take_url_part(text, '&');
    if (part.starts_with('=') || part.find('=') == std::string_view::npos) return false;
  }
  return true;
}

}  // namespace faultline::messages
