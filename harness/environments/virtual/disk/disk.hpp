// Disk: what nodes have done to their files and not synced, and its loss when power fails, as far
// as ext4 loses it by default, or POSIX allows. The folder `disk` has the parts: a CachedFile for
// the bytes of each file, and a Journal for the names on each host. Paths are the supervisor's own.
// Methods that record a change throw std::system_error if they cannot, as when no descriptor is
// left. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/disk_power.hpp"
#include "harness/core/node.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/virtual/disk/cached_file.hpp"
#include "harness/environments/virtual/disk/disk_space.hpp"
#include "harness/environments/virtual/disk/journal.hpp"
#include "harness/environments/virtual/disk/power_failure.hpp"
#include "harness/environments/virtual/files/file_times.hpp"
#include "harness/environments/virtual/processes/process.hpp"
#include "harness/environments/virtual/world.hpp"

namespace faultline::virtual_time {

class Disk {
 public:
  // The disk holds the files in the folder, which has a device of its own. `world` and `times` must
  // outlive it, and no event of the world may run after its end.
  Disk(std::string folder, PowerFailure failure, World& world, FileTimes& times);

  // The thread is about to write `size` bytes, at an offset or where its file stands. `at_once`
  // means that this one call syncs its bytes, as all do in a file with O_DSYNC. Returns false if
  // ext4 refuses the write, since it has O_DIRECT and is not aligned to sectors.
  bool before_write(const Thread& thread, int descriptor, std::size_t size,
                    std::optional<off_t> offset = {}, bool at_once = false);
  // The thread is about to punch a hole into the file.
  void before_punch(const Thread& thread, int descriptor, Extent extent);
  void reserve(const Thread& thread, int descriptor, Extent extent);  // as fallocate() does
  // The dirty pages in the extent go to the device's cache, as by sync_file_range().
  void write_to_device(const Thread& thread, int descriptor, Extent extent);
  // The thread can write to this part of the file through a shared mapping from now on.
  void before_map(const Thread& thread, int descriptor, Extent extent);
  // The thread is about to open the file for writing. If a file was emptied to be written again
  // (O_TRUNC), ext4 starts to store it as soon as it is closed (auto_da_alloc).
  void before_open(const Thread& thread, const std::string& path, bool empties);
  void before_resize(const Thread& thread, const std::string& path, off_t size);
  // Calls `carry_out` and returns its result, which is negative if the call has failed. If a rename
  // replaces a file, ext4 stores the new one before its name (auto_da_alloc).
  long change_names(const Thread& thread, const NameCall& call,
                    const std::function<long()>& carry_out);

  // A sync saves what was done before it began, once it has ended. It is of one file or folder, of
  // the files that are mapped at some addresses, or of the whole host.
  void begin_sync(const Thread& thread, int descriptor, bool is_data_only = false);
  void begin_sync_of_memory(const Thread& thread, std::uint64_t address, std::uint64_t size);
  void begin_sync(const Thread& thread);
  void end_sync(const Thread& thread);
  // Replaces end_sync(). The writes that it was to save are lost, unless their pages are written
  // again. Returns the files that had such writes.
  std::set<ino_t> fail_sync(const Thread& thread);
  // If a sync of the whole host has failed, the next sync of each of its files fails, too.
  bool has_unseen_errors() const { return !unseen_errors_.empty(); }
  bool take_unseen_error(ino_t file) { return unseen_errors_.erase(file) > 0; }

  // What is wrong with a host's disk, from now on.
  void impair(NodeId host, DiskFault fault) { faults_[host] = fault; }
  void slow_down(NodeId host, Duration longest_sync) { longest_syncs_[host] = longest_sync; }
  Duration slowness_of(NodeId host) const {  // Returns 0 unless the disk was slowed down.
    return longest_syncs_.contains(host) ? longest_syncs_.at(host) : 0;
  }
  DiskFault fault_of(const Host& host) const;
  // The same as far as it concerns a file; `none` if that is on no node's disk.
  DiskFault fault_of(const Thread& thread, int descriptor) const;
  bool is_full_for(const Thread& thread, const std::string& path) const;  // a new file
  // Returns whether a write of so much needs free space: it is outside of what fallocate() has
  // reserved, and makes the file longer or fills a hole.
  bool needs_space(const Thread& thread, int descriptor, std::size_t size,
                   std::optional<off_t> offset) const;
  dev_t device() const { return device_; }

  // Returns the number of a file in the folder, or 0 if it is not a regular file of a node.
  ino_t number_of(const Thread& thread, int descriptor) const;
  struct Opened {
    off_t position = 0;
    int flags = 0;
  };
  static Opened look_at(const Thread& thread, int descriptor);     // throws std::system_error
  static off_t position_of(const Thread& thread, int descriptor);  // where it writes next
  // Returns the files and folders that the host's programs have ever synced one by one.
  const std::set<ino_t>& synced_by(NodeId host) { return disk_of(host).synced; }

  // The files of a device were copied to another one, with their inode numbers.
  void move(dev_t from, dev_t to);
  void store(NodeId host);  // all that was done there is safe
  bool can_fail() const { return failure_ != PowerFailure::none; }
  struct Loss {
    std::size_t writes = 0;           // that are lost, in whole or in part; also changes of names
    std::vector<LostChange> changes;  // the first 200, in the order of their paths
  };
  // Lets the host's power fail. Its programs still have their files open, but do no more.
  Loss fail(NodeId host, Rng& chance);

 private:
  struct Sync {
    std::vector<FileExtent> parts = {};
    bool is_data_only = false;
    std::uint64_t until = 0;  // It saves the changes with lower numbers.
    bool is_of_host = false;
  };
  struct Stored {
    NodeId host;
    CachedFile cache;
  };
  struct HostDisk {
    explicit HostDisk(bool is_ordered) : journal(is_ordered) {}

    Journal journal;
    std::set<ino_t> synced;
    // When each file was first used since the boot, or last changed by fallocate().
    std::map<ino_t, Stamp> inode_changes;
    std::set<ino_t> on_device;  // These files have changes in the device's cache.
    bool has_failed = false;
  };
  static constexpr std::size_t kManyFiles = 64;

  bool loses_more_than_writes() const { return failure_ >= PowerFailure::any; }
  Stamp stamp() { return {next_++, world_.now()}; }
  ino_t number_of(const std::string& path) const;
  HostDisk& disk_of(NodeId host);
  Stored& open(NodeId host, const std::string& path, ino_t number);
  // Hosts that write to one volume lose power one by one, so none may lose what another has built
  // upon. This stores the other writers of the file's volume, and returns whether there are any.
  bool store_other_writers(const Thread& thread, const std::string& path);
  void forget_removed(std::size_t least_count = kManyFiles);
  void write_back_soon();
  void begin(const Thread& thread, Sync sync);
  void finish(NodeId host, const Sync& sync);
  void note_on_device(NodeId host, ino_t number, Extent extent);
  void flush_device(HostDisk& disk, std::uint64_t until, bool commits);
  void flush(ino_t number);
  // power_loss.cpp
  bool is_open(ino_t number) const;  // by a program
  void flush_closed();               // of those that were emptied

  const std::string folder_;
  const PowerFailure failure_;
  World& world_;
  FileTimes& times_;
  dev_t device_;
  bool was_moved_ = false;  // Then there are frozen processes, whose files do not count.
  std::uint64_t next_ = 1;
  bool will_write_back_ = false;
  std::map<ino_t, BlockSet> written_;  // of each file that was ever in `files_`
  std::map<ino_t, Stored> files_;
  std::map<NodeId, HostDisk> hosts_;
  std::set<ino_t> emptied_;  // and not flushed since
  std::map<const Thread*, Sync> syncing_;
  std::map<NodeId, DiskFault> faults_;
  std::map<NodeId, Duration> longest_syncs_;
  DiskSpace space_;
  std::set<ino_t> unseen_errors_;
};

}  // namespace faultline::virtual_time
