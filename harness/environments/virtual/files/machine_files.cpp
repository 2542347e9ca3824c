#include "harness/environments/virtual/files/machine_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "harness/environments/linux/own_namespaces.hpp"
#include "harness/environments/virtual/roots/host_root.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

// Returns the empty text if there is no such link.
std::string link_in_proc(pid_t thread, const std::string& name) {
  std::error_code ignored;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/{}", thread, name), ignored);
}

bool may_be_of_machine(const std::string& path) {
  for (const char* folder : {local::kDataDirectory, "/proc", "/sys", "/dev"}) {
    if (is_at_or_below(path, folder)) return is_at_or_below(path, kHome);
  }
  return path.starts_with('/');
}

// Each host has a /tmp of its own. For a missing file, the nearest folder above it decides.
bool is_in_own_folder(std::filesystem::path path) {
  struct stat about {};
  while (::stat(path.c_str(), &about) != 0 && path.has_relative_path()) path = path.parent_path();
  return is_in_memory_of_world(about.st_dev);
}

}  // namespace

void MachineFiles::note_opened(pid_t thread, int folder, const std::string& path,
                               const std::string& found_at, int flags, bool is_controller) {
  constexpr std::size_t kMaxPaths = 50'000;
  // What a program writes is its output.
  if ((flags & O_ACCMODE) == O_WRONLY || (flags & (O_TRUNC | O_EXCL | O_PATH)) != 0) return;
  std::string whole = path;
  if (!path.starts_with('/')) {
    const std::string base = folder == AT_FDCWD ? "cwd" : fmt::format("fd/{}", folder);
    whole = link_in_proc(thread, base) + "/" + path;
  }
  const auto has_it = [&](const std::string& source) { return is_at_or_below(whole, source); };
  if (!may_be_of_machine(whole) || (is_controller && std::ranges::none_of(sources, has_it))) return;
  if (seen_.size() >= kMaxPaths || !seen_.insert(whole).second) return;
  if (!is_in_own_folder(found_at)) paths_.insert(std::move(whole));
}

void MachineFiles::note_program(pid_t process, const std::string& started_as) {
  const std::string link = fmt::format("/proc/{}/exe", process);
  note_opened(process, AT_FDCWD, link_in_proc(process, "exe"), link, O_RDONLY, false);
  const std::string name = started_as.substr(started_as.starts_with("./") ? 2 : 0);
  const std::string found_at =
      fmt::format("/proc/{}/{}/{}", process, name.starts_with('/') ? "root" : "cwd", name);
  note_opened(process, AT_FDCWD, name, found_at, O_RDONLY, false);
}

std::string MachineFiles::list() const {
  const char* const home = std::getenv("HOME");
  std::string text;
  for (std::string path : paths_) {
    if (is_at_or_below(path, kHome)) {
      if (home == nullptr) continue;
      path.replace(0, std::string_view(kHome).size(), home);
    }
    text += path + '\0';
  }
  return text;
}

}  // namespace faultline::virtual_time
