// The check "upgrades": they took place, and every node came up with its new version.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

// Returns nullopt if there is nothing to say. The report is invalid if a node that was replaced did
// not come up although all faults were healed. If the run ended with two versions in the cluster, a
// note that names the nodes with the newer one is added to `notes`.
std::optional<Report> check_upgrades(const CheckedRun& run, std::vector<std::string>& notes);

// Returns the node that did not come up with its new version, or an empty text.
std::string node_of_failed_upgrade(const CheckedRun& run);

}  // namespace faultline
