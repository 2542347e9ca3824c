#include "harness/registry/folder_programs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "harness/core/tools/own_command.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

// Names the target by its path if its name alone would not find it.
std::string install_command(const DescribedFolder& target) {
  const Result<TargetEntry> named = find_target(target.name);
  std::error_code ignored;
  const bool is_found = named && fs::equivalent(named->folder, target.path, ignored);
  return own_command("doctor --install --target " +
                     shell_word(is_found ? target.name : target.path.string()));
}

std::string how_to_install(const std::vector<std::string>& packages) {
  if (packages.empty()) return "install it";
  return fmt::format("as root: apt-get install {}", fmt::join(packages, " "));
}

// Whether it is a file that lacks only the permission to be run.
bool only_lacks_permission(const std::string& path) {
  constexpr auto kAnybody = fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec;
  std::error_code ignored;
  const fs::file_status status = fs::status(path, ignored);
  return path.find('/') != std::string::npos && fs::is_regular_file(status) &&
         (status.permissions() & kAnybody) == fs::perms::none;
}

// The program may be missing for now if the target has an 'install'.
local::Attempt<void> check_program(const DescribedFolder& target, const folder::Template& program) {
  const auto placeholders = program.placeholders();
  const bool depends = std::ranges::any_of(
      placeholders, [](const folder::Placeholder& one) { return one.name != "target"; });
  if (depends || !target.description.install.empty()) return {};
  const std::string path = target.words({program}, TestPlan(), "").front();
  if (!local::find_program(path).empty()) return {};
  const std::string programs = target.programs();
  if (!programs.empty() && path.find('/') == std::string::npos) {
    // A run with other releases does not need these programs.
    if (!has_installed_programs(programs) || !program_of_version(programs, path).empty()) return {};
    return local::Obstacle(
        fmt::format("{}: there is no program {} in {} or in PATH", target.name, path, programs),
        "correct 'programs', or run: " + install_command(target));
  }
  if (only_lacks_permission(path)) {
    return Error{
        fmt::format("{}: {} is not executable: chmod +x {}", target.name, path, shell_word(path))};
  }
  return local::Obstacle(
      fmt::format("{}: there is no program {} that can be run here", target.name, path),
      how_to_install(target.description.packages));
}

}  // namespace

local::Attempt<void> check_installed(const DescribedFolder& target) {
  const std::string programs = target.programs();
  if (programs.empty() || has_installed_programs(programs)) return {};
  return local::Obstacle(fmt::format("{}: its programs are not installed", target.name),
                         "run: " + install_command(target));
}

local::Attempt<void> check_client_programs(const DescribedFolder& target) {
  local::Attempt<void> there;
  for (const folder::ClientDescription& client : target.description.clients) {
    if (there && !client.program.empty()) there = check_program(target, client.program.front());
  }
  return there;
}

local::Attempt<void> check_programs(const DescribedFolder& target) {
  local::Attempt<void> there = check_installed(target);
  for (const folder::Role& role : target.description.roles) {
    if (there) there = check_program(target, role.start.front());
  }
  return there ? check_client_programs(target) : there;
}

}  // namespace faultline
