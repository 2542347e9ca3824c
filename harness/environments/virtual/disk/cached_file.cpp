#include "harness/environments/virtual/disk/cached_file.hpp"

#include <algorithm>
#include <iterator>

namespace faultline::virtual_time {

Extent CachedFile::Change::extent() const {
  return {offset, size_after > size_before ? size_after : offset + std::ssize(bytes)};
}

bool CachedFile::Change::needs_journal() const {
  return size_after != size_before || state == State::in_new_blocks || fills_hole;
}

// ext4 gives blocks to a dirty page only when it writes that page back.
bool CachedFile::needs_journal(Extent extent) const {
  const Extent pages = extent.whole_pages();
  return std::ranges::any_of(changes_, [&](const Change& one) {
    const bool is_left_dirty = one.kind != Change::Kind::resize &&
                               one.state == Change::State::dirty &&
                               (one.offset >= pages.end || one.extent().end <= pages.begin);
    return !is_left_dirty && one.needs_journal();
  });
}

bool CachedFile::mark_written(Extent extent) {
  if (written_.gaps_in(extent).empty()) return false;
  written_.add(extent);
  return true;
}

// A later comparison takes a plain overwrite for a mapped write, too. That does no harm, as it may
// be lost anyway.
void CachedFile::before_write(Stamp stamp, Extent extent, bool is_synced) {
  find_mapped_writes(stamp, extent);
  const off_t size = length_of(file_);
  if (is_synced || extent.end > size) mapped_.excuse(extent);
  changes_.push_back({Change::Kind::write, stamp, extent.begin, size, std::max(size, extent.end),
                      read_extent(file_, {extent.begin, std::min(size, extent.end)})});
  changes_.back().fills_hole = mark_written(extent);
}

// ext4 does it by its journal, which takes the blocks from the file or marks them as unwritten.
void CachedFile::before_zeroing(Stamp stamp, Extent extent) {
  constexpr off_t kMaxRemembered = 4 << 20;  // If more is zeroed, that is safe at once.
  const off_t size = length_of(file_);
  BlockSet left = written_;
  left.remove(extent);
  extent.end = std::min(extent.end, size);
  if (extent.is_empty()) return;
  if (extent.end - extent.begin > kMaxRemembered) {
    find_mapped_writes(stamp, extent);
    mapped_.excuse(extent);
    save_pages(extent.whole_pages(), size, stamp.number + 1);
  } else {
    before_write(stamp, extent, true);
    changes_.back().state = Change::State::in_new_blocks;
  }
  written_ = std::move(left);
}

void CachedFile::before_resize(Stamp stamp, off_t size, bool can_be_lost) {
  find_mapped_writes(stamp);
  const off_t before = length_of(file_);
  if (size < before) mapped_.excuse({size, before});
  written_.remove({.begin = size});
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
    changes_.back().fills_hole = mark_written(changes_.back().extent());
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
  const auto has_failed = [](const Change& one) { return one.state == Change::State::failed; };
  const auto is_due = [&](const Change& one) {
    return one.stamp.number < until && !has_failed(one);
  };
  save_if([&](const Change& one) {
    return is_due(one) && (is_whole || one.kind == Change::Kind::resize);
  });
  if (is_whole) {
    // The sync stores the file's size, so what a failed one was to append reads as zeros.
    for (Change& change : changes_) {
      if (change.stamp.number >= until) break;
      change.bytes.resize(static_cast<std::size_t>(change.extent().end - change.offset));
      change.size_before = change.size_after;
    }
  } else if (std::ranges::none_of(changes_, has_failed)) {
    save_pages(pages, size, until);
  } else {
    std::vector<Extent> dirty;
    for (const Change& change : changes_) {
      if (is_due(change)) dirty.push_back(change.extent().whole_pages());
    }
    for (const Extent one : dirty) {
      save_pages({std::max(one.begin, pages.begin), std::min(one.end, pages.end)}, size, until);
    }
  }
}

bool CachedFile::fail_sync(Extent extent, std::uint64_t until) {
  const Extent pages = extent.whole_pages();
  bool has_any = false;
  for (Change& change : changes_) {
    const bool is_meant = change.stamp.number < until && change.kind != Change::Kind::resize &&
                          change.offset < pages.end && change.extent().end > pages.begin;
    if (!is_meant || change.state != Change::State::dirty) continue;
    change.state = Change::State::failed;
    has_any = true;
  }
  return has_any;
}

std::vector<off_t> CachedFile::failed_mapped_pages() const {
  std::vector<off_t> pages;
  if (!is_mapped()) return pages;
  for (const Change& change : changes_) {
    if (change.kind == Change::Kind::mapped_write && change.state == Change::State::failed) {
      pages.push_back(change.offset);
    }
  }
  return pages;
}

void CachedFile::mark_dirty(const std::set<off_t>& pages) {
  for (Change& change : changes_) {
    if (change.kind == Change::Kind::mapped_write && pages.contains(change.offset)) {
      change.state = Change::State::dirty;
    }
  }
}

void CachedFile::write_to_device(Extent extent) {
  const Extent pages = extent.whole_pages();
  for (Change& change : changes_) {
    const bool is_within = change.offset >= pages.begin && change.extent().end <= pages.end;
    if (!is_within || change.kind == Change::Kind::resize || change.state != Change::State::dirty) {
      continue;
    }
    const bool allocates = change.fills_hole || change.size_after != change.size_before;
    change.state = allocates ? Change::State::in_new_blocks : Change::State::on_device;
  }
}

bool CachedFile::flush_device(std::uint64_t until, bool commits) {
  save_if([&](const Change& one) {
    return one.stamp.number < until &&
           (commits ? one.is_on_device() : one.state == Change::State::on_device);
  });
  return std::ranges::any_of(changes_, &Change::is_on_device);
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
    // Each commit of the journal flushes the device.
    if (one.is_on_device()) return one.stamp.at + Journal::kCommitInterval <= now;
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
                          change.state, change.fills_hole});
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

}  // namespace faultline::virtual_time
