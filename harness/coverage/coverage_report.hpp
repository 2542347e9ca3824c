// CoverageReport: all that is shown of the code that a search has run. A plain value.
#pragma once

#include <optional>

#include "harness/coverage/changed_lines.hpp"

namespace faultline::coverage {

struct CoverageReport {
  SourceCoverage measured;
  SourceFiles sources = {};
  std::optional<TestedChange> change = {};  // It has this with --changed-since.
};

}  // namespace faultline::coverage
