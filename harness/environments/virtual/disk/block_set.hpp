// BlockSet: some of the blocks of one file. A block is as large as a page. A plain value.
#pragma once

#include <sys/types.h>

#include <map>
#include <vector>

#include "harness/environments/virtual/disk/inodes.hpp"

namespace faultline::virtual_time {

class BlockSet {
 public:
  static BlockSet with_data(const FileDescriptor& file);  // Returns those that are not holes.

  void add(Extent extent);     // Adds all blocks that the extent touches.
  void remove(Extent extent);  // Removes only those that it covers completely.
  // Returns the parts of the extent that are in none of the blocks, in ascending order.
  std::vector<Extent> gaps_in(Extent extent) const;

 private:
  std::map<off_t, off_t> ends_;  // of extents, by their beginnings; no two extents touch
};

}  // namespace faultline::virtual_time
