// The target and the plans of `faultline run`.
#pragma once

#include <cstdint>

#include "harness/core/tested_command.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

inline constexpr Duration kUsualCommandLimit = kSecond * 6 * 3600;

TargetEntry command_target();

// With this seed, a command runs without any delays.
inline constexpr std::uint64_t kQuietSeed = 1;

// Returns the plan of that seed. Most seeds switch or hold threads,
// and some have late timers, slow syncs or a slow loopback.
TestPlan plan_of_command(TestedCommand command, std::uint64_t seed, Duration time_limit,
                         bool may_hold);

}  // namespace faultline
