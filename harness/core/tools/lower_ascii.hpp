// Changes the case of ASCII letters, whatever the locale is. A pure function.
#pragma once

#include <string>
#include <string_view>

namespace faultline {

inline std::string lower_ascii(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

}  // namespace faultline
