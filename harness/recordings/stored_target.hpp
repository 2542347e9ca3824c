// The target of a stored run, as its copy of target.json describes it: the folder may have changed
// or vanished since.
#pragma once

#include <optional>
#include <string>

#include "harness/store/run_directory.hpp"
#include "harness/verdict/checked_run.hpp"

namespace faultline {

// The field of test.json that says which services and images the hosts ran, if they ran any.
inline constexpr const char* kServices = "services";

// These return what that field says, or nothing.
std::optional<int> nodes_with_clients_among_services(const RunDirectory& run);
std::vector<std::string> hosts_with(const RunDirectory& run, const char* flag);
// Returns the name of each host, and a text with its service and its image.
std::vector<std::pair<std::string, std::string>> services_of_hosts(const RunDirectory& run);

// Returns the text of that copy, or nullopt if the target is no folder.
std::optional<std::string> target_file_of(const RunDirectory& run);

// Returns what the text of a target.json says about how its runs are judged.
TargetRules rules_in(const std::string& target_file);

// Returns how many of the `nodes` have clients, by the roles in the text of a target.json.
int nodes_with_clients_in(const std::string& target_file, int nodes);

}  // namespace faultline
