#include "harness/environments/virtual/disk/cached_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <map>
#include <string_view>
#include <system_error>

namespace faultline::virtual_time {
namespace {

// The run would not be that of its seed if a write that should be lost were kept.
void require_undone(bool is_undone) {
  if (!is_undone)
    throw std::system_error(errno, std::generic_category(), "a write cannot be undone");
}

}  // namespace

// Draws which changes of a file the disk has when power fails: in each sector the first few. A
// file's new length is stored after all that it grew by.
class CachedFile::Remains {
 public:
  Remains(const std::vector<Change>& changes, PowerFailure failure, Rng& chance)
      : chance_(chance), count_(changes.size()), old_size_(changes.front().size_before) {
    kept_ = chance.chance(1, 2) ? 0 : chance.below(count_ + 1);
    const bool may_tear = failure != PowerFailure::last && kept_ < count_;
    if (may_tear && chance.chance(1, 2)) tear(changes[kept_]);
    in_any_order_ = failure >= PowerFailure::any && chance.chance(1, 2);
  }

  // Whether the sector at this place has the change.
  bool has(std::size_t change, off_t place) {
    const off_t page = place / kStoredPage;
    const bool grew = (page + 1) * kStoredPage > old_size_;
    if (grew || !in_any_order_) return change < kept_ + (place < torn_at_ ? 1 : 0);
    const auto [found, is_new] = pages_.try_emplace(page);
    if (is_new) found->second = draw(page);
    const Page& stored = found->second;
    return change < (place < stored.torn_at ? stored.begin : stored.end);
  }
  // Returns up to where the file has grown by this change, though the rest of it is lost.
  off_t least_size(std::size_t change) const { return change == kept_ ? torn_at_ : 0; }

 private:
  struct Page {
    off_t torn_at = 0;
    std::size_t begin = 0;  // so many changes it has up to there
    std::size_t end = 0;    // and from there on
  };

  // A write is torn at a sector where it overwrites data, and elsewhere at a page.
  void tear(const Change& change) {
    const bool grows = change.size_after > change.size_before;
    const off_t end = grows ? change.size_after : change.offset + std::ssize(change.bytes);
    const off_t unit = grows ? kStoredPage : kSector;
    const off_t first = change.offset / unit + 1;
    const off_t last = (end - 1) / unit;
    if (first <= last) torn_at_ = chance_.between(first, last) * unit;
  }

  Page draw(off_t number) {
    Page page;
    page.begin = page.end = chance_.below(count_ + 1);
    if (!chance_.chance(1, 8)) return page;
    page.end = chance_.below(count_ + 1);
    page.torn_at = number * kStoredPage + chance_.between(1, kStoredPage / kSector - 1) * kSector;
    return page;
  }

  Rng& chance_;
  const std::size_t count_;
  const off_t old_size_;
  std::size_t kept_ = 0;       // the first changes, which are there
  off_t torn_at_ = 0;          // up to where the next one is, too
  bool in_any_order_ = false;  // what was there already was stored so
  std::map<off_t, Page> pages_;
};

Extent CachedFile::Change::extent() const {
  return {offset, size_after > size_before ? size_after : offset + std::ssize(bytes)};
}

// Zeros may be a hole, or a block that fallocate() has only reserved.
bool CachedFile::Change::needs_journal() const {
  if (size_after != size_before) return true;
  for (off_t at = offset; at < offset + std::ssize(bytes);) {
    const off_t next = (at / kStoredPage + 1) * kStoredPage;
    const auto in_page = std::string_view(bytes).substr(static_cast<std::size_t>(at - offset),
                                                        static_cast<std::size_t>(next - at));
    if (is_all_zeros(in_page)) return true;
    at = next;
  }
  return false;
}

bool CachedFile::needs_journal() const {
  return std::ranges::any_of(changes_, &Change::needs_journal);
}

// A later comparison takes a plain overwrite for a mapped write, too. That does no harm, as it may
// be lost anyway.
void CachedFile::before_write(Stamp stamp, Extent extent, bool is_synced) {
  find_mapped_writes(stamp, extent);
  const off_t size = length_of(file_);
  if (is_synced || extent.end > size) mapped_.excuse(extent);
  changes_.push_back({Change::Kind::write, stamp, extent.begin, size, std::max(size, extent.end),
                      read_extent(file_, {extent.begin, std::min(size, extent.end)})});
}

void CachedFile::before_resize(Stamp stamp, off_t size, bool can_be_lost) {
  find_mapped_writes(stamp);
  const off_t before = length_of(file_);
  if (size < before) mapped_.excuse({size, before});
  changes_.push_back({Change::Kind::resize, stamp, size, before, size,
                      can_be_lost ? read_extent(file_, {size, before}) : ""});
}

void CachedFile::before_map(Stamp stamp, Extent extent) {
  if (!is_mapped()) compared_at_ = stamp.at;
  mapped_.watch(extent);
  find_mapped_writes(stamp, extent);
}

// A write counts as made at the earliest possible time, so it is never written back too late.
void CachedFile::find_mapped_writes(Stamp stamp, Extent extent) {
  if (!is_mapped()) return;
  const off_t size = length_of(file_);
  mapped_.compare(file_, extent, [&](off_t offset, std::string former) {
    changes_.push_back({Change::Kind::mapped_write,
                        {stamp.number, compared_at_},
                        offset,
                        size,
                        size,
                        std::move(former)});
  });
  if (extent.begin == 0 && extent.end >= size) compared_at_ = stamp.at;
}

void CachedFile::sync(Extent extent, std::uint64_t until) {
  const Extent pages = extent.whole_pages();
  off_t size = 0;
  for (const Change& change : changes_) {
    if (change.stamp.number < until) size = change.size_after;
  }
  const bool is_whole = pages.begin == 0 && pages.end >= size;
  save_if([&](const Change& one) {
    return one.stamp.number < until && (is_whole || one.kind == Change::Kind::resize);
  });
  if (!is_whole) save_pages(pages, size, until);
}

void CachedFile::fail_sync(Extent extent, std::uint64_t until) {
  const Extent pages = extent.whole_pages();
  for (Change& change : changes_) {
    const bool is_meant = change.stamp.number < until && change.kind != Change::Kind::resize &&
                          change.offset < pages.end && change.extent().end > pages.begin;
    if (is_meant && change.state == Change::State::dirty) change.state = Change::State::failed;
  }
}

void CachedFile::flush(Stamp stamp) {
  find_mapped_writes(stamp);
  for (Change& change : changes_) {
    if (change.state == Change::State::dirty) change.state = Change::State::flushed;
  }
}

void CachedFile::write_back(Time now) {
  // Linux writes back what is older than 30 s, and looks every 5 s. The rest is for the disk.
  constexpr Duration kWrittenBack = 40 * kSecond;
  save_if([now](const Change& one) {
    return one.stamp.at < now - kWrittenBack && one.state != Change::State::failed;
  });
}

// An earlier change that stays unsafe must never be undone over one that is saved.
void CachedFile::save_if(const Choice& is_chosen) {
  for (Change& change : std::exchange(changes_, {})) {
    if (!is_chosen(change)) {
      changes_.push_back(std::move(change));
    } else if (change.kind == Change::Kind::resize) {
      save_size(change.size_after);
    } else {
      save_pages(change.extent().whole_pages(), change.size_after, change.stamp.number + 1);
    }
  }
}

// The file, which is `size` bytes long, is stored up to the end of these pages. So what was
// appended before them can no longer be cut off: if it is lost, it leaves zeros.
void CachedFile::save_pages(Extent pages, off_t size, std::uint64_t until) {
  const off_t stored = std::min(pages.end, size);
  if (pages.begin >= stored) return;
  for (Change& change : std::exchange(changes_, {})) {
    if (change.stamp.number >= until || change.kind == Change::Kind::resize) {
      changes_.push_back(std::move(change));
      continue;
    }
    const off_t length =
        std::max(std::ssize(change.bytes), std::min(change.extent().end, stored) - change.offset);
    change.bytes.resize(static_cast<std::size_t>(length));
    change.size_before = std::max(change.size_before, stored);
    change.size_after = std::max(change.size_after, stored);
    const auto index_of = [&](off_t at) {
      return static_cast<std::size_t>(std::clamp<off_t>(at - change.offset, 0, length));
    };
    if (index_of(pages.begin) > 0) {
      changes_.push_back({change.kind, change.stamp, change.offset, change.size_before,
                          change.size_before, change.bytes.substr(0, index_of(pages.begin)),
                          change.state});
    }
    change.bytes.erase(0, index_of(pages.end));
    change.offset = std::max(change.offset, pages.end);
    if (!change.extent().is_empty()) changes_.push_back(std::move(change));
  }
}

// Earlier changes forget the bytes that were cut off. Otherwise their loss would put old bytes into
// the data that was written there since.
void CachedFile::save_size(off_t size) {
  for (Change& change : changes_) {
    const off_t left = std::clamp<off_t>(size - change.offset, 0, std::ssize(change.bytes));
    change.bytes.resize(static_cast<std::size_t>(left));
    change.size_before = std::min(change.size_before, size);
    change.size_after = std::min(change.size_after, size);
  }
  std::erase_if(changes_, [](const Change& one) {
    return one.bytes.empty() && one.size_before == one.size_after;
  });
}

// Takes back the change in the sectors that have not stored it. Returns whether anything is lost.
bool CachedFile::undo(const Change& change, const std::function<bool(off_t)>& is_stored,
                      off_t least_size) {
  const bool is_resize = change.kind == Change::Kind::resize;
  if (is_resize) require_undone(::ftruncate(file_.get(), change.size_before) == 0);
  bool lost = is_resize;
  const off_t size = length_of(file_);
  const off_t end = std::min(size, change.offset + std::ssize(change.bytes));
  for (off_t at = change.offset; at < end;) {
    const off_t next = std::min(end, (at / kSector + 1) * kSector);
    if (!is_stored(at)) {
      const char* const before = change.bytes.data() + (at - change.offset);
      require_undone(::pwrite(file_.get(), before, static_cast<std::size_t>(next - at), at) > 0);
      lost = true;
    }
    at = next;
  }
  // The size stays if the file was made longer or shorter by other means since.
  if (size > change.size_after || size <= change.size_before || is_stored(size - 1)) return lost;
  require_undone(::ftruncate(file_.get(), std::clamp(least_size, change.size_before, size)) == 0);
  return true;
}

// Takes back the first such change and all later ones, as if nothing was written back since.
std::size_t CachedFile::undo_from_first(const Choice& is_lost) {
  const auto kept = std::ranges::find_if(changes_, is_lost) - changes_.begin();
  const auto nowhere = [](off_t /*at*/) { return false; };
  std::size_t lost = 0;
  for (; std::ssize(changes_) > kept; changes_.pop_back()) {
    lost += undo(changes_.back(), nowhere, 0) ? 1 : 0;
  }
  return lost;
}

std::size_t CachedFile::fail(const Failure& failure, Rng& chance) {
  FileDescriptor writable(::open(path_through(file_).c_str(), O_RDWR | O_CLOEXEC));
  if (!writable.is_open()) return 0;  // It is a program that runs.
  file_ = std::move(writable);
  // In ext4 a new size or block goes through the journal, after all earlier changes of names.
  const std::set<std::uint64_t>& records = failure.lost_records;
  const bool is_cut = failure.kind != PowerFailure::posix && !records.empty();
  std::size_t lost = undo_from_first([&](const Change& one) {
    if (one.kind == Change::Kind::resize) return records.contains(one.stamp.number);
    return is_cut && one.stamp.number > *records.begin() && one.needs_journal();
  });
  save_if([](const Change& one) {
    return one.kind == Change::Kind::resize || one.state == Change::State::flushed;
  });
  lost += undo_from_first([&](const Change& one) {
    return one.state == Change::State::failed ||
           (one.kind == Change::Kind::mapped_write && failure.loses_mapped_pages);
  });
  if (changes_.empty()) return lost;
  Remains remains(changes_, failure.kind, chance);
  for (std::size_t i = changes_.size(); i-- > 0;) {
    const auto is_stored = [&](off_t at) { return remains.has(i, at); };
    lost += undo(changes_[i], is_stored, remains.least_size(i)) ? 1 : 0;
  }
  return lost;
}

}  // namespace faultline::virtual_time
