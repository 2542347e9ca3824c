// Pace: how much slower than a quiet machine virtual time is, as a busy machine would be.
#pragma once

#include <cstdint>

#include "harness/core/time.hpp"

namespace faultline {

struct Pace {
  Duration timers = 0;         // A timed wait ends up to this much late,
  Duration syncs = 0;          // a sync takes up to this much longer,
  Duration loopback = 0;       // and data need up to this long over TCP within a host.
  Duration holds = 0;          // This is the usual length of a hold. With 0 the seed chooses it.
  std::int64_t hold_gaps = 1;  // Holds are so many times further apart than usual.

  friend bool operator==(const Pace&, const Pace&) = default;
};

}  // namespace faultline
