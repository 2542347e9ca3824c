// How many random cases a test tries. FAULTLINE_EFFORT is a percentage of the usual number: 300
// for a long run by hand, and less than 100 under sanitizers. tests/cli/effort.py reads it, too.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdlib>

namespace faultline {

// Scales a number of cases, or the number of those that must have some outcome.
template <std::integral T>
T scaled(T usual) {
  constexpr T kUsualPercent = 100;
  const char* const text = std::getenv("FAULTLINE_EFFORT");
  if (text == nullptr) return usual;
  const auto percent = static_cast<T>(std::strtoul(text, nullptr, 10));
  return std::max<T>(1, usual * percent / kUsualPercent);
}

}  // namespace faultline
