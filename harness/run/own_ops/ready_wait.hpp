// The operation kAwaitReady: it waits a short time for the nodes that run to become ready.
// slow_starts.hpp decides when a run has it.
#pragma once

#include <memory>

#include "harness/core/environment.hpp"
#include "harness/core/nemesis.hpp"
#include "harness/core/target.hpp"

namespace faultline {

// The operation asks no more after this time, so that a run can end or be interrupted.
inline constexpr Duration kMaxReadyWait = 1'500 * kMillisecond;

// Returns `nemesis` with that operation, which it never proposes. A nemesis without functions stays
// as it is, and so does any nemesis if `readiness` is null. The environment must outlive it.
std::unique_ptr<Nemesis> with_ready_waits(std::unique_ptr<Nemesis> nemesis,
                                          Environment& environment,
                                          std::unique_ptr<ReadinessPower> readiness);

}  // namespace faultline
