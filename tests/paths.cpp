#include "tests/paths.hpp"

#include <cstdlib>

namespace faultline {

std::string source_root() {
  return FAULTLINE_SOURCE_DIR;
}

std::string build_root() {
  return FAULTLINE_BUILD_DIR;
}

std::string program_path() {
  return FAULTLINE_PROGRAM;
}

std::filesystem::path data_folder() {
  const char* const named = std::getenv("FAULTLINE_DATA");
  if (named != nullptr && *named != '\0') return std::filesystem::absolute(named);
  return source_root() + "/../shared/data";
}

}  // namespace faultline
