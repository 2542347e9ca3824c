#include "harness/environments/virtual/files/python_caches.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kPythonCache = "__pycache__";

// Returns 0 if there is no such file.
dev_t device_at(const std::filesystem::path& path) {
  struct stat about {};
  return ::stat(path.c_str(), &about) == 0 ? about.st_dev : 0;
}

}  // namespace

// The folder may have much else below it, such as results. So the search follows only packages, and
// the folders directly in the first one, such as src.
void hide_python_caches(Files& files, const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const auto has_modules = [&](const fs::path& path) {
    return fs::exists(path / kPythonCache, ignored) || fs::exists(path / "__init__.py", ignored);
  };
  for (std::vector<fs::path> left{folder}; !left.empty();) {
    const fs::path here = std::move(left.back());
    left.pop_back();
    const fs::path cache = here / kPythonCache;
    if (files.view.keeps_changes_on(device_at(cache))) fs::remove_all(cache, ignored);
    for (fs::directory_iterator entry(here, ignored), end; entry != end; entry.increment(ignored)) {
      if (entry->path().extension() == ".py") files.times.note(entry->path(), kTimeOfDay);
      if (entry->is_symlink(ignored) || !entry->is_directory(ignored)) continue;
      if (here == folder || has_modules(*entry)) left.push_back(*entry);
    }
  }
}

void date_python_source(Files& files, const std::string& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return;
  if (files.times.has(about.st_dev, about.st_ino) || is_in_memory_of_world(about.st_dev)) return;
  files.times.note(path, duration_of(about.st_mtim));
}

bool is_lasting_python_cache(const Files& files, const std::string& path) {
  if (path.find(kPythonCache) == std::string::npos) return false;
  const dev_t device = device_at(std::filesystem::path(path).parent_path());
  return device != 0 && device_at(path) == 0 && !files.is_of_world(device);
}

}  // namespace faultline::virtual_time
