// Tries the workload `api` for `faultline doctor --target`: which calls succeed, and which fields
// vary. On the event loop.
#pragma once

#include <string>

#include "harness/doctor/trial_rows.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::doctor {

// This step names the calls that never succeeded.
inline constexpr const char* kApiArgumentsStep = "api arguments";

// Returns whether the target comes with Faultline, so that the noise of its API is known.
bool is_bundled(const TargetEntry& entry);

// If the trial finds what may be a bug, it leaves its steps in a scenario of this name.
inline constexpr const char* kTrialCallsFile = "calls.yaml";

// The target must have an API, and its nodes must run in the environment. The references must
// outlive the task.
Task<> try_api(const TargetEntry& entry, TestPlan plan, Environment& environment,
               std::string directory, TrialRows& rows);

}  // namespace faultline::doctor
