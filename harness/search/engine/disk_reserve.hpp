// DiskReserve: space that a search holds back, so that it can still store a failure and its journal
// when the disk is full. It is a file without a name, which goes with the last process that has it,
// even after kill -9. Workers share it with the process from which they are forked.
#pragma once

#include <cstdint>
#include <filesystem>

#include "harness/core/tools/file_descriptor.hpp"

namespace faultline {

class DiskReserve {
 public:
  DiskReserve() = default;  // It holds nothing.
  // Takes 64 MB on the disk of the folder, or half of what is free there. The folder need not exist
  // yet. It holds nothing if the file system cannot reserve space.
  explicit DiskReserve(std::filesystem::path folder);

  // Call this after a write has failed. It releases the space unless much more is free.
  void release_if_needed() const;
  // Releases the space if hardly any other is left. Returns whether any process has released it.
  bool is_used_up() const;

 private:
  void release_below(std::uint64_t free_bytes) const;

  FileDescriptor file_;
};

}  // namespace faultline
