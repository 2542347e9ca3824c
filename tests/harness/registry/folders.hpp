// Target folders for tests that make plans and run nothing.
#pragma once

#include <filesystem>
#include <string>

#include "tests/scratch_directory.hpp"

namespace faultline {

// Writes a target whose programs are `true`, with more fields such as R"("nodes": 1)". Returns its
// path.
inline std::string write_folder(const std::filesystem::path& folder, const std::string& fields) {
  std::filesystem::create_directories(folder);
  spill(folder / "target.json", R"({"start": ["true"], "client": ["true"], )" + fields + "}");
  return folder.string();
}

}  // namespace faultline
