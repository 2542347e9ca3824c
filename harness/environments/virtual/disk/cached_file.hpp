// CachedFile: the changes of one file's bytes and size that are only in the page cache. The
// kernel's file always has the latest contents; each change remembers what it has replaced, and a
// power failure puts that back. One thread.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/lost_change.hpp"
#include "harness/core/rng.hpp"
#include "harness/environments/virtual/disk/block_set.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/environments/virtual/disk/journal.hpp"
#include "harness/environments/virtual/disk/mapped_pages.hpp"
#include "harness/environments/virtual/disk/power_failure.hpp"

namespace faultline::virtual_time {

class CachedFile {
 public:
  // The file is open for reading. `written` has the blocks that programs have written, unlike
  // holes and blocks that fallocate() has only reserved. It must outlive this object, which keeps
  // it up to date.
  CachedFile(FileDescriptor file, BlockSet& written) : file_(std::move(file)), written_(written) {}

  const FileDescriptor& file() const { return file_; }
  bool is_mapped() const { return !mapped_.is_empty(); }
  bool is_clean() const { return changes_.empty() && !is_mapped(); }
  // Returns whether ext4 needs its journal to sync the extent: for a new size, or for a block that
  // was never written before.
  bool needs_journal(Extent extent) const;

  // Each is called before the kernel changes the file.
  void before_write(Stamp stamp, Extent extent, bool is_synced);
  void before_zeroing(Stamp stamp, Extent extent);
  void before_resize(Stamp stamp, off_t size, bool can_be_lost);
  void before_map(Stamp stamp, Extent extent);
  // Records what programs have written through mappings. Call it when a sync begins.
  void find_mapped_writes(Stamp stamp, Extent extent = {});

  // Saves the changes with numbers below `until`, as far as they are in the pages of the extent.
  void sync(Extent extent, std::uint64_t until);
  // Linux now takes the pages of the same changes for clean. No sync stores such a page, unless it
  // is written again. Returns whether there were any changes.
  bool fail_sync(Extent extent, std::uint64_t until);
  // Returns the offsets of the mapped pages whose sync has failed.
  std::vector<off_t> failed_mapped_pages() const;
  // These mapped pages may have been written again with the same bytes, which no comparison shows.
  void mark_dirty(const std::set<off_t>& pages);
  // Hands the changes in the extent to the device, as O_DIRECT does. They stay in its cache.
  void write_to_device(Extent extent);
  // Saves what the device got before `until`. New blocks are saved only if the journal commits.
  // Returns whether the device still has changes.
  bool flush_device(std::uint64_t until, bool commits);
  // Starts to write the file back, as auto_da_alloc does. The changes so far are lost only together
  // with an earlier record of the journal.
  void flush(Stamp stamp);
  // Saves the changes that the kernel has written back because of their age.
  void write_back(Time now);

  struct Failure {
    PowerFailure kind = PowerFailure::any;
    std::set<std::uint64_t> lost_records;  // the numbers of those that the journal has lost
    bool loses_mapped_pages = false;       // all of them; else they are lost like other writes
  };
  struct Loss {
    std::size_t changes = 0;
    std::map<LostChange::Kind, std::int64_t> amounts;
  };
  // Takes back some of the changes. The object is of no use afterwards.
  Loss fail(const Failure& failure, Rng& chance);

 private:
  struct Change {
    enum class Kind : std::uint8_t { write, mapped_write, resize };
    enum class State : std::uint8_t {
      dirty,
      flushed,
      failed,
      on_device,      // It has overwritten blocks of the file.
      in_new_blocks,  // The device has it, too, but the file gets its blocks from the journal.
    };

    Kind kind;
    Stamp stamp;
    off_t offset;
    off_t size_before;
    off_t size_after;
    std::string bytes;  // that were there
    State state = State::dirty;
    bool fills_hole = false;  // It is the first write to one of its blocks.

    Extent extent() const;
    bool needs_journal() const;
    bool is_on_device() const { return state >= State::on_device; }
  };
  class Remains;
  using Choice = std::function<bool(const Change&)>;

  bool mark_written(Extent extent);  // Returns whether any of its blocks was not written before.
  void save_if(const Choice& is_chosen);
  void save_pages(Extent pages, off_t size, std::uint64_t until);
  void save_size(off_t size);
  void recount_written(Extent pages);
  void undo_from_first(const Choice& is_lost, Loss& loss);
  void undo(const Change& change, const std::function<bool(off_t)>& is_stored, off_t least_size,
            Loss& loss);

  FileDescriptor file_;
  BlockSet& written_;
  std::vector<Change> changes_;
  MappedPages mapped_;
  Time compared_at_ = 0;  // All mapped pages were last compared then.
};

}  // namespace faultline::virtual_time
