// Puts a number and its noun into words.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultline {

// Returns "1 node", "5 nodes" or "2 processes".
inline std::string counted(std::size_t number, std::string_view thing) {
  const char* const plural = thing.ends_with('s') ? "es" : "s";
  return std::to_string(number).append(" ").append(thing).append(number == 1 ? "" : plural);
}

}  // namespace faultline
