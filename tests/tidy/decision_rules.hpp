// The rules on how product code decides: by data, and in one place. Tests are free of them. They
// look at tokens and know no types, so they stop accidents, and not somebody who wants to get by.
// Pure functions.
#pragma once

#include "tests/tidy/rules.hpp"
#include "tests/tidy/tree.hpp"

namespace faultline::tidy {

// Finds code that searches in a text for people. That is a search for a text in something that is
// named like a reason or message, or was copied from one, and any search for a phrase.
Findings check_searches(const Tree& tree);

// Finds code that sets the verdict or the reason of a Report, outside of the checkers, the
// workloads, harness/core and harness/verdict.
Findings check_verdicts(const Tree& tree);

// Finds code that compares the name of an environment.
Findings check_environment_names(const Tree& tree);

// Returns the findings in files that are not exempt from `rule`. `exemptions` has lines of the form
// `RULE PATH REASON`, for a file or a folder. A line is a finding itself if it has no reason, or if
// it excuses nothing.
Findings without_exempt(Findings findings, std::string_view rule, const SourceFile& exemptions);

}  // namespace faultline::tidy
