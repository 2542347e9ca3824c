// Copies the files that services get from outside of their images. It blocks.
#pragma once

#include <filesystem>
#include <functional>

#include "harness/core/result.hpp"

namespace faultline::stack {

struct CopyRules {
  // Returns whether a folder is left out. Null: none is.
  std::function<bool(const std::filesystem::path&)> is_left_out = nullptr;
  bool is_limited = false;  // A large tree is refused before anything is copied.
  bool follows_outer_links =
      false;  // Where a link would lead elsewhere in the copy, its file is copied.
};

// Copies a file, or a folder into one that may exist. Names are made in their order, so the copy
// does not depend on the file system. Links below `from` stay links; sockets, pipes and devices are
// left out.
Result<void> copy_tree(const std::filesystem::path& from, const std::filesystem::path& to,
                       const CopyRules& rules = {});

}  // namespace faultline::stack
