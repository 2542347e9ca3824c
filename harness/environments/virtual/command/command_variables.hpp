// The variables of a tested command. They may be private, so they are not stored in its run, which
// people pass on. A file that only the user can read has them for a replay.
#pragma once

#include <string>
#include <vector>

namespace faultline::virtual_time {

// Returns the variables of this process as that file has them. It has only the name of a variable
// that looks like a secret.
std::string variables_to_store();

// Returns NAME=VALUE for the variables in that file, or for those of this process if it is missing.
std::vector<std::string> variables_from(const std::string& file);

}  // namespace faultline::virtual_time
