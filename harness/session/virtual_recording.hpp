// The environment `virtual`, whose tests are run by another process of this program: one that is in
// virtual time itself.
#pragma once

#include "harness/environments/linux/finding.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

EnvironmentEntry virtual_environment();

// Runs a short program in virtual time. The error says what this machine lacks for that.
Result<void> try_virtual_time();

// Whether programs run in virtual time here, and twice in the same way: by doing it.
local::Finding look_at_virtual_time();

}  // namespace faultline
