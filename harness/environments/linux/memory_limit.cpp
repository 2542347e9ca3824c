#include "harness/environments/linux/memory_limit.hpp"

#include <algorithm>
#include <fstream>
#include <string>

namespace faultline::local {
namespace {

namespace fs = std::filesystem;

// What no process has used for a while of the files that are cached.
std::uint64_t cached(const fs::path& folder) {
  std::ifstream file(folder / "memory.stat");
  std::string name;
  for (std::uint64_t bytes = 0; file >> name >> bytes;) {
    if (name == "inactive_file") return bytes;
  }
  return 0;
}

std::optional<std::uint64_t> left_in(const fs::path& folder) {
  std::uint64_t limit = 0;
  std::uint64_t used = 0;
  if (!(std::ifstream(folder / "memory.max") >> limit)) return std::nullopt;  // or it is "max"
  if (!(std::ifstream(folder / "memory.current") >> used)) return std::nullopt;
  used -= std::min(used, cached(folder));
  return limit > used ? limit - used : 0;
}

}  // namespace

std::optional<std::uint64_t> left_in_groups(const fs::path& root, std::string_view group) {
  std::optional<std::uint64_t> least;
  for (fs::path above(group);; above = above.parent_path()) {
    const auto left = left_in(root / above.relative_path());
    if (left) least = std::min(*left, least.value_or(*left));
    if (!above.has_relative_path()) return least;
  }
}

std::optional<std::uint64_t> free_memory() {
  std::string group;
  std::getline(std::ifstream("/proc/self/cgroup"), group);
  const auto left =
      group.starts_with("0::") ? left_in_groups("/sys/fs/cgroup", group.substr(3)) : std::nullopt;
  std::ifstream file("/proc/meminfo");
  for (std::string word; file >> word;) {
    std::uint64_t kibi = 0;
    if (word != "MemAvailable:" || !(file >> kibi)) continue;
    return std::min(kibi * 1024, left.value_or(UINT64_MAX));
  }
  return std::nullopt;
}

std::uint64_t memory_kills() {
  std::ifstream file("/proc/vmstat");
  std::uint64_t value = 0;
  for (std::string name; file >> name >> value;) {
    if (name == "oom_kill") return value;
  }
  return 0;
}

}  // namespace faultline::local
