#include "harness/environments/virtual/disk/disk_space.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

namespace faultline::virtual_time {

void DiskSpace::reserve(ino_t file, Extent extent) {
  files_[file].reserved.add(extent);
}

void DiskSpace::punch_hole(ino_t file, Extent extent) {
  Blocks& blocks = files_[file];
  blocks.has_holes = true;
  blocks.reserved.remove(extent);
}

void DiskSpace::resize(ino_t file, off_t from, off_t to) {
  if (to > from) {
    files_[file].has_holes = true;
  } else if (to == 0) {
    files_.erase(file);
  } else if (const auto found = files_.find(file); found != files_.end()) {
    found->second.reserved.remove({.begin = to});
  }
}

bool DiskSpace::is_needed(ino_t file, const std::string& path, Extent extent) const {
  struct stat about {};
  if (extent.is_empty() || ::stat(path.c_str(), &about) != 0) return false;
  const auto found = files_.find(file);
  if (found == files_.end()) return extent.end > about.st_size;
  const Blocks& blocks = found->second;
  const FileDescriptor opened(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return std::ranges::any_of(blocks.reserved.gaps_in(extent), [&](Extent part) {
    return part.end > about.st_size || (blocks.has_holes && has_hole(opened, part));
  });
}

}  // namespace faultline::virtual_time
