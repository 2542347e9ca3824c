// Finds out for `doctor` whether the programs of a target are installed, and installs them. Only
// the main thread may use it.
#pragma once

#include <optional>
#include <string>

#include "harness/environments/local/probes.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::doctor {

// Returns the version of the target's program, or how to get that program.
local::Finding look_at_program(const TargetEntry& target);

// Also checks the folder and its libraries. The result is never `needed`, since nobody needs every
// system that has a folder.
local::Finding look_at_folder(const TargetEntry& target);

// Installs what the named target needs, or without a name what the built-in targets lack.
void install_missing(const std::optional<std::string>& name);

}  // namespace faultline::doctor
