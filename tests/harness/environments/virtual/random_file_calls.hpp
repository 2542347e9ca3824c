// A random sequence of writes, syncs and renames on a few files, and what a power failure after it
// may leave of them. The same sequence runs on ext4 and on the virtual disk. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace faultline::virtual_time {

class RandomFileCalls {
 public:
  explicit RandomFileCalls(std::uint64_t seed);

  // Makes the calls in an empty folder. Throws if one fails. A real disk is synced by syncfs(),
  // since sync() would wait for all disks of the machine.
  void make(const std::filesystem::path& folder, bool is_virtual) const;
  // Returns what is wrong with the files after a power failure, or an empty text. Each byte and
  // each length must be one that the file has had since it was last synced.
  std::string broken_promise(const std::filesystem::path& folder) const;
  // Returns whether any file differs from what was written.
  bool has_lost(const std::filesystem::path& folder) const;

  enum class Kind : std::uint8_t {
    write,
    pwrite,
    append,
    write_with_o_dsync,
    append_with_o_sync,
    pwritev2_with_dsync,
    mapped_write,
    mapped_write_with_msync,
    truncate,
    allocate,
    rewrite,  // opens the file with O_TRUNC and writes it
    replace,  // writes and syncs another file, renames it to this one and syncs the folder
    fsync,
    fdatasync,
    sync,
  };
  struct Call {
    Kind kind;
    std::size_t file;
    std::size_t offset;
    std::string bytes;
  };

 private:
  void add(const Call& call);
  std::string describe(std::size_t file) const;

  std::vector<Call> calls_;
  std::vector<std::vector<std::string>> versions_;  // of each file, since it was last synced
};

}  // namespace faultline::virtual_time
