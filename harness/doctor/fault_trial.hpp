// Tries the faults that a target defines itself, for `doctor --target`. On the event loop.
#pragma once

#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/target.hpp"
#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

// Injects each fault on one node and heals it. A command that fails is tried again for `patience`,
// since the cluster may still be recovering from the fault before.
Task<std::vector<local::Finding>> try_own_faults(Target& target, Environment& environment,
                                                 Duration patience);

}  // namespace faultline::doctor
