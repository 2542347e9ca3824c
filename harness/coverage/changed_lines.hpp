// Says whether the lines that a change has touched were tested.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/coverage/source_files.hpp"

namespace faultline::coverage {

// This has the new and changed lines of each file, by its path in the checkout.
using ChangedLines = std::map<std::string, std::vector<std::uint32_t>>;

// Reads what `git diff --unified=0` prints.
ChangedLines parse_diff(std::string_view diff);

// Returns what the checkout has changed since it branched off from `ref`, committed or not. The
// error has git's own words.
Result<ChangedLines> lines_changed_since(const std::string& ref,
                                         const std::filesystem::path& checkout);

struct TestedChange {
  std::string ref;
  Part lines = {};  // These are the changed lines that have code.
  ChangedLines unreached = {};
  std::vector<std::string> unmeasured = {};  // No measured program has code of these source files,
  std::vector<std::string> dropped = {};     // or of these functions, such as "main.go:16-18".
};

TestedChange tested_change(const std::string& ref, const ChangedLines& changed,
                           const SourceCoverage& coverage, const SourceFiles& sources,
                           const std::filesystem::path& checkout);

}  // namespace faultline::coverage
