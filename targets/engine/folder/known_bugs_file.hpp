// Reads known-bugs.json, which may lie beside a target.json. Any thread.
#pragma once

#include <filesystem>
#include <string>

#include "harness/core/result.hpp"
#include "targets/engine/known_bugs.hpp"

namespace faultline::folder {

// These return an error that lists all mistakes in the text, each with its line.
Result<KnownBugs> parse_known_bugs(std::string text);
// A folder without the file has no known bugs.
Result<KnownBugs> read_known_bugs(const std::filesystem::path& folder);

}  // namespace faultline::folder
