// hold: one thread of a node waits at a place in its code, while all other threads go on.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// Its ops are in harness/core/hold.hpp. Holds go on beside all other faults, so it takes no turns:
// the controller starts and stops them. Returns an error if the environment cannot hold threads.
Result<std::unique_ptr<Nemesis>> make_hold(const NemesisContext& context);

}  // namespace faultline
