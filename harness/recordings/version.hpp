// The version and the build of this program. They are stored with every run.
#pragma once

#include <string>

namespace faultline {

inline constexpr const char* kVersion = FAULTLINE_VERSION;

inline constexpr const char* kBuild = "build";  // the field of test.json

// Returns a hash of the program's file, which differs between two builds; "unknown" if the file
// cannot be read. The file is read once.
const std::string& build_of_program();

}  // namespace faultline
