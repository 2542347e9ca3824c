// Tries the workload `api` for `faultline doctor --target`: which calls succeed, and which fields
// vary. On the event loop.
#pragma once

#include <vector>

#include "harness/environments/linux/finding.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::doctor {

// This step names the calls that never succeeded.
inline constexpr const char* kApiArgumentsStep = "api arguments";

// Returns whether the target comes with Faultline, so that the noise of its API is known.
bool is_bundled(const TargetEntry& entry);

// The target must have an API, and its nodes must run in the environment. The references must
// outlive the task.
Task<std::vector<local::Finding>> try_api(const TargetEntry& entry, TestPlan plan,
                                          Environment& environment);

}  // namespace faultline::doctor
