// DiskSpace: the blocks that fallocate() has reserved, and the files that have holes. ext4 has no
// need of free space for a write into blocks that a file owns already. One thread.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>

#include "harness/environments/virtual/disk/block_set.hpp"

namespace faultline::virtual_time {

class DiskSpace {
 public:
  void reserve(ino_t file, Extent extent);
  void punch_hole(ino_t file, Extent extent);
  // A truncation frees all blocks after the new end, and an extension makes a hole.
  void resize(ino_t file, off_t from, off_t to);
  // Returns whether a write to the file at `path` reaches beyond its end or into a hole, outside of
  // what is reserved.
  bool is_needed(ino_t file, const std::string& path, Extent extent) const;

 private:
  struct Blocks {
    BlockSet reserved;
    bool has_holes = false;
  };

  std::map<ino_t, Blocks> files_;
};

}  // namespace faultline::virtual_time
