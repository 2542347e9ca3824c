// Makes up for what a run has lost on its way from a CI job: the modes, links and hidden files of
// its services, and the secrets that `export` has withheld. The run itself is not changed. The
// functions block. One thread.
#pragma once

#include <filesystem>
#include <string>

#include "harness/store/run_directory.hpp"

namespace faultline {

// In an exported run: the names of the secrets that a replay needs, each with its origin.
inline constexpr const char* kWithheldFile = "withheld.json";

// Returns a folder that has the run's bundle as it was stored, as far as that is possible. That is
// the run's own folder, or one that lasts as long as this process.
std::filesystem::path folder_with_bundle(const RunDirectory& run);

// Throws UsageError if the run cannot be repeated since a secret or a file is missing.
void require_complete(const RunDirectory& run);

// Puts the secrets back into a text of the run. Each comes from the variable of its name, or from
// the file that the variable NAME_FILE names.
std::string with_supplied_secrets(const RunDirectory& run, std::string text);

}  // namespace faultline
