// Reads a target's known bugs, and checks the names in their signs. With a mistyped name a sign
// would never fit, or always.
#pragma once

#include <string>

#include "harness/core/result.hpp"
#include "targets/engine/known_bugs.hpp"

namespace faultline {

// Returns an empty list if there is no such target, or if it lists no bugs. Returns an error if the
// list cannot be read, or names a kind, workload, setting, fault or function that does not exist.
Result<KnownBugs> checked_known_bugs(const std::string& target_name);

}  // namespace faultline
