// Tries a workload that a target states itself, for `faultline doctor --target`: one operation of
// each function, and then its check on those. On the event loop.
#pragma once

#include <vector>

#include "harness/core/client.hpp"
#include "harness/core/clock.hpp"
#include "harness/core/workload.hpp"
#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

// `has_begun`: the target was started for this workload, and so has run a `first_` command.
// Operations that do not succeed are tried again for `patience`.
Task<std::vector<local::Finding>> try_stated_workload(const Workload& workload, Client& client,
                                                      Clock& clock, bool has_begun,
                                                      Duration patience);

}  // namespace faultline::doctor
