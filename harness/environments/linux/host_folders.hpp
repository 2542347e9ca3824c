// HostFolders: the folders of this machine that matter to a run. A plain value; paths are absolute.
#pragma once

#include <string>
#include <vector>

namespace faultline::local {

struct HostFolders {
  std::vector<std::string> sources = {};  // They have the target's own programs and scripts.
  std::vector<std::string> shared = {};   // Programs change the machine's real files in these.
};

}  // namespace faultline::local
