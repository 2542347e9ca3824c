// The flags by which machines that are reached over SSH are named, and what they make of a request.
#pragma once

#include <string>

#include "harness/plan/request.hpp"

namespace faultline {

// Returns the first of these flags that was given, or an empty text if --env need not be ssh.
std::string first_machine_option(const Request& request);

// Chooses the machines for --env ssh, which are the nodes: --nodes gives their names, or how many
// of the file are used. Throws UsageError.
void choose_machines(Request& request);

}  // namespace faultline
