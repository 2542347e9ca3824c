#include "harness/registry/target_access.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include "harness/core/errors.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/registry/folder_versions.hpp"
#include "harness/registry/target_folders.hpp"

namespace faultline {

local::HostFolders host_folders_of(const TestPlan& plan) {
  namespace fs = std::filesystem;
  local::HostFolders folders;
  if (const auto command =
          plan.target == kCommandTarget ? TestedCommand::of(plan.settings) : Error{}) {
    std::error_code ignored;  // `go test` has removed its folder by the time of a replay.
    for (const std::string& shared : command->shared) fs::create_directories(shared, ignored);
    return {.shared = command->shared};
  }
  const Result<TargetEntry> target = find_target(plan.target);
  if (!target) return folders;
  if (target->folder.empty()) {
    constexpr std::string_view kProgram = "bin=";  // as `maelstrom test --bin` sets it
    for (const std::string& setting : plan.settings) {
      if (!setting.starts_with(kProgram)) continue;
      std::error_code missing;
      const fs::path program = fs::canonical(setting.substr(kProgram.size()), missing);
      if (!missing) folders.sources.push_back(program.parent_path());
    }
    return folders;
  }
  const fs::path path = target->folder;
  folders = {.sources = {path}, .shared = {cache_of(path)}};
  const Result<folder::TargetDescription> description = description_of(*target);
  if (!description) return folders;
  const DescribedFolder described{target->name, path, *description, target->settings};
  for (const std::string& shared : described.words(description->shared, plan, "")) {
    std::error_code failed;
    fs::create_directories(path / shared, failed);
    if (failed) {
      throw UsageError(fmt::format("{}: the shared folder {} cannot be made: {}", target->name,
                                   printable(shared), failed.message()));
    }
    folders.shared.push_back(path / shared);
  }
  return folders;
}

}  // namespace faultline
