// The version and the build of this program. They are stored with every run.
#pragma once

#include <string>

namespace faultline {

inline constexpr const char* kVersion = FAULTLINE_VERSION;

inline constexpr const char* kBuild = "build";  // the field of test.json

// Returns a hash that differs between two builds. It comes from the linker's build ID, or else from
// the program's file, which takes milliseconds. Returns "unknown" if that cannot be read either.
const std::string& build_of_program();

}  // namespace faultline
