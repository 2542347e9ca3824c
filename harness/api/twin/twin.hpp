// Twin: a healthy instance of the tested system, which gets one call at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline::api {

// The calls of a twin have one of these keys. The second one first has the leader replaced, and
// the third one goes to another node than the leader.
inline constexpr const char* kTwinKey = "twin";
inline constexpr const char* kUpsetKey = "upset-twin";
inline constexpr const char* kFollowerKey = "twin-follower";

struct TwinRun {
  // The twin first repeats the run up to this position of its history, so it has the same state.
  std::size_t cut = 0;
  std::vector<Op> calls = {};  // Each one is sent at its time, or when the one before it has ended.
  std::vector<Time> checkpoints = {};  // Further runs may have the same calls up to these times.
  // With another number than 0, the system makes other random choices from `reseeded` on.
  std::uint64_t variant = 0;
  Time reseeded = 0;
};

// Returns the history of such a run. Two runs must be the same for as long as their calls are.
using Twin = std::function<History(const TwinRun&)>;

}  // namespace faultline::api
