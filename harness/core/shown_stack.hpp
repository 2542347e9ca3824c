// Decides whether the call stack of a strike or a hold is shown. The history keeps it either way.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace faultline {

// Returns an empty text for a stack inside Python's interpreter, which says nothing about the
// program that it runs. CPython makes all calls of its built-in functions from these files.
inline std::string shown_stack(std::string_view stack) {
  constexpr std::array kFiles{"(methodobject.c:", "(descrobject.c:", "(typeobject.c:", "(ceval.c:"};
  const auto has = [stack](const char* file) { return stack.find(file) != std::string_view::npos; };
  return std::string(std::ranges::any_of(kFiles, has) ? "" : stack);
}

}  // namespace faultline
