// The target of a stored run, as its copy of target.json describes it: the folder may have changed
// or vanished since.
#pragma once

#include <optional>
#include <string>

#include "harness/store/run_directory.hpp"
#include "harness/verdict/checked_run.hpp"

namespace faultline {

// Returns the text of that copy, or nullopt if the target is no folder.
std::optional<std::string> target_file_of(const RunDirectory& run);

// Returns what the text of a target.json says about how its runs are judged.
TargetRules rules_in(const std::string& target_file);

// Returns how many of the `nodes` have clients, by the roles in the text of a target.json.
int nodes_with_clients_in(const std::string& target_file, int nodes);

}  // namespace faultline
