// The scenarios that are compiled into the program. CMake writes the table.
#pragma once

#include <span>
#include <string_view>

namespace faultline::scenario {

struct ShippedFile {
  std::string_view folder;  // "catalogue" or "sequels"
  std::string_view name;    // without ".yaml"
  std::string_view text;

  bool is_in_catalogue() const { return folder == "catalogue"; }
};

// Returns them in the order of their paths.
std::span<const ShippedFile> shipped_files();

}  // namespace faultline::scenario
