// Shows the coverage of a sweep in words. Pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/search/sweep/coverage.hpp"

namespace faultline {

// Returns "[###-------] 312 of 1040 cases, about 4 min left", if so many jobs try them.
std::string sweep_progress(const Campaign& campaign, const std::vector<RunRecord>& records,
                           std::size_t jobs);

// Returns "the sweep is complete: ..." or "the sweep is not complete: ...", for the verdict.
std::string sweep_conclusion(const sweep::Coverage& coverage);

// Returns headings with a sentence for each.
std::vector<std::pair<std::string, std::string>> sweep_facts(const sweep::Coverage& coverage);

// Returns "40 s", "25 min" or "7.5 h".
std::string rough_time(double seconds);

}  // namespace faultline
