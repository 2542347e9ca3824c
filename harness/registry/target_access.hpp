// Which folders of this machine a target has its sources in, and which it may change.
#pragma once

#include "harness/environments/linux/host_folders.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// Shared are the target's {cache} and the folders that its file asks for. The latter are made if
// they are missing. Throws UsageError if that fails.
local::HostFolders host_folders_of(const TestPlan& plan);

}  // namespace faultline
