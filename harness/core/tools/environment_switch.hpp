// An environment variable that turns something on, such as FAULTLINE_VERBOSE=1.
#pragma once

#include <cstdlib>
#include <string_view>

namespace faultline {

// Returns false if the variable is not set, is empty, or is "0".
inline bool is_switched_on(const char* variable) {
  const char* const value = std::getenv(variable);
  return value != nullptr && *value != '\0' && std::string_view(value) != "0";
}

}  // namespace faultline
