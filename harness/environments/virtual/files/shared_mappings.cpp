#include "harness/environments/virtual/files/shared_mappings.hpp"

#include <fmt/format.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

namespace faultline::virtual_time {

// A line reads "7f00a000-7f00c000 rw-s 00001000 00:2a 17    /mnt/n1/file".
std::vector<MappedBytes> shared_bytes_at(pid_t thread, std::uint64_t address, std::uint64_t size) {
  std::vector<MappedBytes> found;
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  for (std::string line; std::getline(maps, line);) {
    char* rest = nullptr;
    const std::uint64_t begin = std::strtoull(line.c_str(), &rest, 16);
    const std::uint64_t end = std::strtoull(rest + 1, &rest, 16);
    if (begin >= address + size) break;
    if (end <= address) continue;
    std::string rights;
    off_t offset = 0;
    unsigned high = 0;
    char colon = 0;
    unsigned low = 0;
    ino_t file = 0;
    std::string name;
    std::istringstream(rest) >> rights >> std::hex >> offset >> high >> colon >> low >> std::dec >>
        file >> name;
    if (!rights.ends_with('s')) continue;
    const auto in_file = [&](std::uint64_t at) { return offset + static_cast<off_t>(at - begin); };
    found.push_back({::makedev(high, low), file, name.starts_with("/SYSV"),
                     in_file(std::max(begin, address)), in_file(std::min(end, address + size))});
  }
  return found;
}

}  // namespace faultline::virtual_time
