// Tells a programming error, such as a nil pointer, from a program that gives up on purpose. Only
// the words of a language's run time count, and only where the run time puts them. Pure functions.
#pragma once

#include <string>
#include <vector>

namespace faultline {

// Takes the report of a failure (crash_form.hpp). Returns true for "panic: runtime error: index out
// of range", and false for "panic: cannot write: no space left on device".
bool reports_programming_error(const std::vector<std::string>& report);

// Returns one member of a group of Python's exceptions: the first programming error, or else the
// last member. Any other report is returned as it is.
std::vector<std::string> decisive_part_of(std::vector<std::string> report);

}  // namespace faultline
