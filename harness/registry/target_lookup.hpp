// Finds the folder that the name of a target means.
#pragma once

#include <filesystem>
#include <string>

namespace faultline {

// The directory in which users keep their own targets.
inline constexpr const char* kOwnTargets = "targets";

// Returns the directory of the targets that came with the program.
std::filesystem::path supplied_targets();

bool has_target_file(const std::filesystem::path& folder);

// Returns whether a name without a slash could mean both a folder here and one in ./targets.
bool is_ambiguous_target(const std::filesystem::path& name);

// Returns an empty path if no folder has that name.
std::filesystem::path folder_named(const std::string& name);

}  // namespace faultline
