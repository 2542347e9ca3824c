// Checks before a run that the programs of a target folder are there. The checks are cheap: they
// start nothing.
#pragma once

#include "harness/environments/linux/obstacle.hpp"
#include "harness/registry/folder_versions.hpp"

namespace faultline {

// Returns an obstacle, with the command that removes it, if the target's 'programs' are not
// installed.
local::Attempt<void> check_installed(const DescribedFolder& target);

// Returns an obstacle if a client's program is missing.
local::Attempt<void> check_client_programs(const DescribedFolder& target);

// Does both of the above, and checks the programs of the nodes, too.
local::Attempt<void> check_programs(const DescribedFolder& target);

}  // namespace faultline
