// A random sequence of small synced writes to a log, with a rename before each of them. ext4
// commits its journal, and with it the renames, only if a sync has a new size or a new block to
// store. The same sequence runs on ext4 and on the virtual disk. A plain value.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace faultline::virtual_time {

class RandomLogCalls {
 public:
  explicit RandomLogCalls(std::uint64_t seed);

  // Creates the folder and makes the calls in it. Throws if one fails.
  void make(const std::filesystem::path& folder) const;

  int renames() const { return static_cast<int>(records_.size()); }
  int durable_renames() const;  // A power failure keeps the first so many, and may lose the others.
  // Returns how many renames the folder shows, or -1 if the log lacks a synced record.
  int renames_in(const std::filesystem::path& folder) const;
  std::string text() const;

 private:
  // How the log gets its space.
  enum class Space : std::uint8_t {
    appended,   // by each write
    reserved,   // by fallocate() with FALLOC_FL_KEEP_SIZE, as in RocksDB
    allocated,  // by fallocate(), as in etcd
    sparse,     // by ftruncate()
    zeroed,     // by writing zeros, as in PostgreSQL
    punched,    // by writing zeros, and then punching a hole
  };
  enum class Sync : std::uint8_t { fdatasync, o_dsync, msync };
  // The program may change a distant part of the log just before it writes a record.
  enum class Extra : std::uint8_t { unsynced_write, reservation, nothing };
  struct Record {
    off_t offset;
    std::string bytes;
    Sync sync;
    Extra extra;
  };

  void prepare(int log) const;

  Space space_;
  bool syncs_all_at_first_;  // The prepared log is stored by syncfs(), and not by fsync().
  std::vector<Record> records_;
};

}  // namespace faultline::virtual_time
