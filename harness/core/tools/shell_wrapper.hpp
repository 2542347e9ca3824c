// Shell wrappers: scripts that Faultline puts before a target's command, for example to set
// variables. A node's log shows the command without them. Pure functions.
#pragma once

#include <string>
#include <vector>

namespace faultline {

// Returns a command in which sh runs `script`, with `argument` as $0, and then becomes `command`.
// The script may be empty.
std::vector<std::string> wrap_in_shell(const std::string& script, const std::string& argument,
                                       std::vector<std::string> command);

// The same for a script that takes programs from `folder`. The log names that folder, so that it
// says which version starts.
std::vector<std::string> wrap_with_programs(const std::string& script, const std::string& folder,
                                            std::vector<std::string> command);

// Returns the words of the command, separated by spaces, without the wrappers.
std::string unwrapped_text(const std::vector<std::string>& command);

}  // namespace faultline
