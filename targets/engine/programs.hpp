// Programs that a target takes from package registries. A list of them is installed into one folder
// of the user's cache, which is laid out like the root of a machine. Plain values; the functions
// block.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline {

struct PackagedProgram {
  std::string source;   // "conda", "debian", "maven", "pypi" or "go"
  std::string name;     // as the source spells it
  std::string version;  // Only a Debian package may have none.

  std::string text() const;  // "conda:mongodb@8.0.23"
};

// This file is the last one that an installation writes into its folder. It is a shell script that
// exports the variables which the programs need, and it expects the folder in $0.
inline constexpr const char* kProgramVariables = "faultline-variables.sh";

// Reads SOURCE:NAME@VERSION. Returns an error that says what is expected.
Result<PackagedProgram> parse_program(std::string_view text);

// Returns true iff the word can be the number of a release: "8.0.23", "v1.7.3".
bool is_release_number(std::string_view word);

// Returns the list with another release of its first program. Programs that have the same source
// and version as the first are parts of the same system, and change with it.
std::vector<PackagedProgram> with_release(std::vector<PackagedProgram> programs,
                                          const std::string& release);

// Returns the folder for these programs, whether or not they are installed. It depends on nothing
// but the list. Returns an empty text for an empty list.
std::string folder_of_programs(std::span<const PackagedProgram> programs);

// Returns true iff an installation into that folder has been completed.
bool has_installed_programs(const std::string& folder);

// Returns the Debian packages that this machine lacks to install and run the programs.
std::vector<std::string> missing_installers(std::span<const PackagedProgram> programs);

// Installs the programs unless that is done, and reports its progress on standard error. It waits
// for another process that installs the same list, and discards what an interrupted one has left.
// Returns an error with the last lines that the installer printed.
Result<void> install_programs(std::span<const PackagedProgram> programs);

}  // namespace faultline
