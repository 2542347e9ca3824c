// The unit of time for faults that follow each other closely. A pure function.
#pragma once

#include <algorithm>

#include "harness/core/time.hpp"

namespace faultline {

// Returns about how long an election takes, but less in a run that is too short for a dozen.
inline Duration election_time(bool runs_programs, Duration time_limit) {
  const Duration usual = runs_programs ? kSecond : 200 * kMillisecond;
  return time_limit == 0 ? usual : std::clamp(time_limit / 12, 20 * kMillisecond, usual);
}

}  // namespace faultline
