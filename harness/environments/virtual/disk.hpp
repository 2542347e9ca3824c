// Disk: what nodes have written to their files and not synced, and its loss when power fails, as
// far as ext4 loses it by default. What was done to names (created, renamed, removed) is kept, as
// is what was written through mapped memory. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/disk_power.hpp"
#include "harness/core/node.hpp"
#include "harness/environments/local/file_descriptor.hpp"
#include "harness/environments/virtual/power_failure.hpp"
#include "harness/environments/virtual/process.hpp"
#include "harness/environments/virtual/world.hpp"

namespace faultline::virtual_time {

class Disk {
 public:
  // Of the files in the folder, which has a device of its own. The world must outlive it.
  Disk(const std::string& folder, PowerFailure failure, const World& world);

  // The thread is about to write `size` bytes, at an offset or where its file stands. Throws
  // std::system_error if the write cannot be recorded, as when no descriptor is left.
  void before_write(const Thread& thread, int descriptor, std::size_t size);
  // `at_once`: it is safe when the call ends.
  void before_write(const Thread& thread, int descriptor, std::size_t size, off_t offset,
                    bool at_once = false);
  // Safe is what was written before the call began, once it has ended.
  void begin_sync(const Thread& thread, int descriptor);  // of one file,
  void begin_sync(const Thread& thread);                  // or of all of the host
  void end_sync(const Thread& thread);
  // If another file has that name, ext4 stores this one before the name is its own (auto_da_alloc).
  // Paths are ours.
  void before_rename(const std::string& from, const std::string& to);
  // The same for a file that is emptied to be written anew (O_TRUNC), as soon as it is closed: who
  // opens one to write to it says so here first.
  void before_open(const std::string& path, bool empties);
  // The file is about to get another size.
  void before_resize(const Thread& thread, int descriptor, off_t size);
  void before_resize(const std::string& path, off_t size) { resize(number_of(path), size); }
  // What is wrong with a host's disk, from now on.
  void impair(NodeId host, DiskFault fault) { faults_[host] = fault; }
  DiskFault fault_of(const Host& host) const;
  // The same as far as it concerns a file; `none` if that is on no node's disk.
  DiskFault fault_of(const Thread& thread, int descriptor) const;
  bool is_full_for(const Thread& thread, const std::string& path) const;  // a new file
  // Whether a write of so much makes the file longer.
  static bool grows(const Thread& thread, int descriptor, std::size_t size,
                    std::optional<off_t> offset);
  void fail_sync(const Thread& thread) { syncing_.erase(&thread); }  // instead of end_sync()

  // Returns the number of a file in the folder, or 0 if it is not a regular file of a node.
  ino_t number_of(const Thread& thread, int descriptor) const;
  struct Opened {
    off_t position = 0;
    int flags = 0;
  };
  static Opened look_at(const Thread& thread, int descriptor);     // throws std::system_error
  static off_t position_of(const Thread& thread, int descriptor);  // where it writes next

  void store(NodeId host);  // all that was written there is safe
  bool can_fail() const { return failure_ != PowerFailure::none; }
  struct Loss {
    std::size_t writes = 0;       // that are lost, in whole or in part
    std::set<std::string> files;  // the present paths of up to 20 files that they went to
  };
  // Lets the host's power fail. Its programs still have their files open, but do no more.
  Loss fail(NodeId host, Rng& chance);

 private:
  struct Change {
    std::uint64_t number;
    Time at;
    off_t offset;
    off_t size_before;
    off_t size_after;
    std::string bytes;  // that were there
  };
  class Remains;
  struct Sync {
    ino_t file = 0;           // 0: all
    std::uint64_t until = 0;  // up to which change
  };
  struct Stored {
    NodeId host = kClients;
    local::FileDescriptor file;
    std::vector<Change> changes;
  };
  ino_t number_of(const std::string& path) const;
  Stored& open(const Thread& thread, int descriptor, ino_t number);
  void note_write(const Thread& thread, int descriptor, std::size_t size,
                  std::optional<off_t> place, bool at_once);
  void resize(ino_t number, off_t size);
  void forget_removed();
  bool is_open(ino_t number) const;  // by a program
  void store_closed();               // of those that were emptied
  static bool undo(const Stored& stored, std::size_t index, Remains& remains);

  const PowerFailure failure_;
  const World& world_;
  dev_t device_;
  std::uint64_t next_ = 1;
  std::map<ino_t, Stored> files_;
  std::set<ino_t> emptied_;  // and not stored since
  std::map<const Thread*, Sync> syncing_;
  std::map<NodeId, DiskFault> faults_;
};

}  // namespace faultline::virtual_time
