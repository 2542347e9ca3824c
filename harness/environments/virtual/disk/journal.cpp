#include "harness/environments/virtual/disk/journal.hpp"

#include <algorithm>
#include <utility>

namespace faultline::virtual_time {
namespace {

// The size of a file counts as an entry without a name in the file itself.
std::vector<FolderEntry> entries_of(const Journal::Record& record) {
  if (!record.name) return {{record.resized, ""}};
  if (!record.name->from) return {record.name->entry};
  return {record.name->entry, *record.name->from};
}

}  // namespace

void Journal::add(Record record, bool is_safe) {
  constexpr std::size_t kMaxRecords = 512;  // Each may hold a descriptor.
  const Stamp stamp = record.stamp;
  record.previous = std::exchange(last_number_, stamp.number);
  save_old(stamp.at);
  if (records_.size() == kMaxRecords) commit(records_[kMaxRecords / 4].stamp.number);
  records_.push_back(std::move(record));
  if (is_safe) save_if([&](const Record& one) { return one.stamp.number == stamp.number; });
}

void Journal::commit(std::uint64_t until) {
  committed_until_ = std::max(committed_until_, until);
  std::erase_if(records_, [until](const Record& one) { return one.stamp.number < until; });
}

void Journal::save(ino_t inode, std::uint64_t until) {
  const auto is_in_it = [inode](const FolderEntry& entry) { return entry.folder == inode; };
  save_if([&](const Record& one) {
    return one.stamp.number < until && std::ranges::any_of(entries_of(one), is_in_it);
  });
}

void Journal::save_if(const std::function<bool(const Record&)>& is_chosen) {
  std::set<FolderEntry> safe;
  const auto is_safe = [&](const FolderEntry& entry) {
    return is_ordered_ || safe.contains(entry);
  };
  std::vector<Record> left;
  for (auto record = records_.rbegin(); record != records_.rend(); ++record) {
    const std::vector<FolderEntry> entries = entries_of(*record);
    if (is_chosen(*record) || (!safe.empty() && std::ranges::any_of(entries, is_safe))) {
      safe.insert(entries.begin(), entries.end());
    } else {
      left.push_back(std::move(*record));
    }
  }
  std::reverse(left.begin(), left.end());
  records_ = std::move(left);
}

void Journal::save_old(Time now) {
  if (!is_ordered_) return;
  std::erase_if(records_,
                [now](const Record& one) { return one.stamp.at + kCommitInterval <= now; });
}

std::set<ino_t> Journal::removed_files() const {
  std::set<ino_t> files;
  for (const Record& record : records_) {
    if (record.name) files.insert(record.name->old_inode);
  }
  return files;
}

// All records are lost, none or some, each in a third of the failures.
std::vector<Journal::Record> Journal::fail(Time now, Rng& chance) {
  save_old(now);
  if (records_.empty() || chance.chance(1, 3)) records_.clear();
  if (!records_.empty() && chance.chance(1, 2)) {
    if (is_ordered_) {
      commit(records_[chance.below(records_.size())].stamp.number);
    } else {
      save_if([&](const Record& /*record*/) { return chance.chance(1, 3); });
    }
  }
  std::reverse(records_.begin(), records_.end());
  return std::exchange(records_, {});
}

}  // namespace faultline::virtual_time
