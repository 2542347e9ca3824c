// In the arguments of an API's call, "${first/id}" refers to the answer with the label "first".
#pragma once

#include <string_view>

namespace faultline {

inline constexpr std::string_view kLabelCharacters = "abcdefghijklmnopqrstuvwxyz0123456789_-";

// Returns the label after the "${" at that position. It is empty for other texts, such as
// "${HOME}".
inline std::string_view label_at(std::string_view text, std::size_t position) {
  text.remove_prefix(position + 2);
  const std::size_t end = text.find_first_not_of(kLabelCharacters);
  const bool is_whole = end != std::string_view::npos && (text[end] == '/' || text[end] == '}');
  return text.substr(0, is_whole ? end : 0);
}

}  // namespace faultline
