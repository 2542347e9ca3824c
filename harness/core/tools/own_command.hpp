// Commands of this program, as it prints them for a user to run. Pure functions of how the program
// was started; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// `text` as one word of a command line, quoted if need be.
std::string shell_word(const std::string& text);

// Splits a command line into words. Single and double quotes group, and nothing is expanded.
std::vector<std::string> shell_words(std::string_view line);

// "test --seed 1" -> "./faultline test --seed 1": begins with the name by which the program was
// called. A script that stands before it, as ./faultline does in a checkout, says in the
// environment variable FAULTLINE_COMMAND by which name it was called itself.
std::string own_command(std::string_view arguments);

}  // namespace faultline
