// Explains the words in a short test that a reader who is new to scenarios would have to guess.
#pragma once

#include <string>

namespace faultline {

// Returns a line for each such word that these steps use, and then a blank line. Returns an empty
// text if there is none, or if the YAML is not a scenario.
std::string notes_on_steps(const std::string& yaml);

}  // namespace faultline
