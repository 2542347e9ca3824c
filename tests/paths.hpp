// Where tests and benchmarks find their files. Only paths.cpp is compiled with the location of the
// clone, so that a compiler cache can reuse all other objects in another clone.
#pragma once

#include <filesystem>
#include <string>

namespace faultline {

// Returns the absolute path of the source tree, without a slash at its end.
std::string source_root();

// Returns the absolute path of the build tree, without a slash at its end.
std::string build_root();

// Returns the absolute path of the program under test.
std::string program_path();

// Returns the folder of recorded histories: $FAULTLINE_DATA, or else ../shared/data beside the
// source tree. It need not exist.
std::filesystem::path data_folder();

}  // namespace faultline
