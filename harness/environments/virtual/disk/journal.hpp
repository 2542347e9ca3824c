// Journal: the changes of names, and the truncations, that one host's disk may still lose.
//
// An ordered journal is that of ext4: a change is safe only with all earlier ones, and after 5 s at
// the latest. Without order it promises what POSIX does: a change is safe when its folder is
// synced, and with it only the earlier changes of the same names. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"
#include "harness/environments/virtual/disk/name_change.hpp"

namespace faultline::virtual_time {

// The place of a change among all changes of the disk, and its time.
struct Stamp {
  std::uint64_t number = 0;
  Time at = 0;
};

class Journal {
 public:
  static constexpr Duration kCommitInterval = 5 * kSecond;  // the default of ext4's option "commit"

  struct Record {
    Stamp stamp;
    ino_t resized = 0;  // the file that got another size, if `name` is empty
    std::optional<NameChange> name = {};
    std::uint64_t previous = 0;  // the number of the record before it
  };

  explicit Journal(bool is_ordered) : is_ordered_(is_ordered) {}

  void add(Record record, bool is_safe);
  // Saves all records whose numbers are below `until`.
  void commit(std::uint64_t until);
  // Returns whether an ordered journal has committed what was changed then.
  bool has_committed(Stamp stamp, Time now) const {
    return stamp.number < committed_until_ || stamp.at + kCommitInterval <= now;
  }
  // Saves the records below `until` that concern the names in this folder, or the size of this
  // file.
  void save(ino_t inode, std::uint64_t until);
  // Returns the files that a power failure could give a name again.
  std::set<ino_t> removed_files() const;
  std::uint64_t last_number() const { return last_number_; }  // of all records, safe or not
  // Returns the records that a power failure loses, the latest first, and forgets all.
  std::vector<Record> fail(Time now, Rng& chance);

 private:
  // Forgets the chosen records and all that they depend on.
  void save_if(const std::function<bool(const Record&)>& is_chosen);
  void save_old(Time now);

  const bool is_ordered_;
  std::vector<Record> records_;
  std::uint64_t last_number_ = 0;
  std::uint64_t committed_until_ = 0;
};

}  // namespace faultline::virtual_time
