// Writes coverage in the format of lcov, which genhtml, editors and CI services read.
#pragma once

#include <string>

#include "harness/coverage/source_files.hpp"

namespace faultline::coverage {

// A count is 1 or 0, since a breakpoint is hit only once. A file has its path on this machine if it
// is among the sources.
std::string lcov_of(const SourceCoverage& coverage, const SourceFiles& sources);

}  // namespace faultline::coverage
