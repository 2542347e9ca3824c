// Limits for a search that takes a second or more, so that a busy machine cannot change its
// verdict. The CPU time of the test still ends a search that goes astray (tests/cpu_limit.cpp).
#pragma once

#include <chrono>
#include <cstdint>

#include "checkers/linearizability/decide.hpp"

namespace faultline {

inline Limits untimed(std::uint64_t steps = UINT64_MAX) {
  return {.time = std::chrono::hours(24), .steps = steps};
}

}  // namespace faultline
