// Puts coverage into a few lines for the terminal and for summaries. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/coverage/changed_lines.hpp"

namespace faultline::coverage {

// Returns three lines: the totals, the files with most lines left, and the largest functions that
// never ran. One more names the programs that could not be measured, if there are any.
std::vector<std::string> words_of(const SourceCoverage& coverage);

// Returns the total, and then a line such as "never ran: src/log.c:10-12, 40" for at most so many
// files.
std::vector<std::string> words_of(const TestedChange& change, std::size_t max_files);

}  // namespace faultline::coverage
