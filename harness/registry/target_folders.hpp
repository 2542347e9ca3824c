// Targets that are folders with a target.json: where they are found, and what the registry has of
// one. Those that come with the program are in share/faultline/targets beside its own folder.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/registry/registry.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {

// Reads a target by the path of its folder or file, or by its name in ./targets or among the
// targets that came with the program. Returns an error if there is none, or a list of all mistakes
// in its file.
Result<TargetEntry> read_target_folder(const std::string& name);

// How a plan names a target: a path without the name of the file, and so that its last part is a
// name. What is no folder is returned as it is.
std::string target_folder_name(const std::string& given);

// Returns what the file of a target says. The target must be a folder.
Result<folder::TargetDescription> description_of(const TargetEntry& target);

// All that are found by a name alone, in order. One whose file is wrong says so in its doc.
std::vector<TargetEntry> targets_in_folders();

// The folder of that name among those that came with the program; empty: there is none.
std::filesystem::path supplied_folder(const std::string& name);

}  // namespace faultline
