// The files behind the shared mappings of a process. Anonymous and System V memory are files to the
// kernel, too.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <vector>

namespace faultline::virtual_time {

struct MappedBytes {
  dev_t device = 0;
  ino_t file = 0;
  bool is_segment = false;  // Then `file` is its System V id, which another file may have, too.
  off_t begin = 0;          // in the file
  off_t end = 0;
  friend bool operator==(const MappedBytes&, const MappedBytes&) = default;
};

// Returns the parts of that range of addresses which are shared. Any thread names its process.
std::vector<MappedBytes> shared_bytes_at(pid_t thread, std::uint64_t address, std::uint64_t size);

}  // namespace faultline::virtual_time
