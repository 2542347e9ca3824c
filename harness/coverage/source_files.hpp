// SourceFiles: finds on this machine the source files that programs name. A program may have been
// built elsewhere, or with paths that begin with the name of its Go module.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/coverage/source_coverage.hpp"

namespace faultline::coverage {

// This has the full path of each file that was found, by the path that the program has for it.
using SourceFiles = std::map<std::string, std::filesystem::path>;

// Looks at the paths themselves, into the checkout, and into the modules that Go has downloaded.
SourceFiles find_sources(const SourceCoverage& coverage, const std::filesystem::path& checkout);

// Returns the top folder of the repository that has the current folder, or else that folder.
std::filesystem::path current_checkout();

// Returns whether the name is that of a file in Go, C, C++ or Rust.
bool is_source_name(std::string_view path);

// Returns the lines of the file, or nullopt if it cannot be the source of that coverage.
std::optional<std::string> read_source(const std::filesystem::path& path,
                                       const FileCoverage& coverage);

}  // namespace faultline::coverage
