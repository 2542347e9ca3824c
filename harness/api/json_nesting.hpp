// Deeply nested JSON can overflow the stack, so its depth is checked before it is parsed.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace faultline::api {

// Returns the offset of the first bracket that is nested too deeply.
inline std::optional<std::size_t> find_deep_nesting(std::string_view json, int max_depth) {
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (c == '\\') ++i;
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) continue;
    if (c == ']' || c == '}') --depth;
    if ((c == '[' || c == '{') && ++depth > max_depth) return i;
  }
  return std::nullopt;
}

}  // namespace faultline::api
