#include "harness/registry/target_lookup.hpp"

#include <system_error>

#include "targets/engine/folder/description.hpp"

namespace faultline {

namespace fs = std::filesystem;

fs::path supplied_targets() {
  std::error_code ignored;
  const fs::path program = fs::read_symlink("/proc/self/exe", ignored);
  return program.parent_path().parent_path() / "share/faultline/targets";
}

bool has_target_file(const fs::path& folder) {
  std::error_code ignored;
  return fs::is_regular_file(folder / folder::kTargetFile, ignored);
}

bool is_ambiguous_target(const fs::path& name) {
  std::error_code ignored;
  return !name.has_parent_path() && has_target_file(name) && has_target_file(kOwnTargets / name) &&
         !fs::equivalent(name, kOwnTargets / name, ignored);
}

fs::path folder_named(const std::string& name) {
  if (name.empty()) return {};
  if (has_target_file(name)) return name;
  if (name.find('/') != std::string::npos) return {};
  for (const fs::path& shelf : {fs::path(kOwnTargets), supplied_targets()}) {
    if (has_target_file(shelf / name)) return shelf / name;
  }
  return {};
}

}  // namespace faultline
