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

// Returns the words of the command, separated by spaces, without those that wrap_in_shell() added.
std::string unwrapped_text(const std::vector<std::string>& command);

}  // namespace faultline
