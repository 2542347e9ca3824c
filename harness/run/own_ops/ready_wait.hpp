// The operation kAwaitReady: it waits a short time for the nodes that run to become ready.
// slow_starts.hpp decides when a run has it.
#pragma once

#include <memory>

#include "harness/core/environment.hpp"
#include "harness/core/target.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// The operation asks no more after this time, so that a run can end or be interrupted.
inline constexpr Duration kMaxReadyWait = 1'500 * kMillisecond;

// Adds that operation, unless `readiness` is null. The environment must outlive the table.
void add_ready_wait(OwnOps& ops, Environment& environment,
                    std::unique_ptr<ReadinessPower> readiness);

}  // namespace faultline
