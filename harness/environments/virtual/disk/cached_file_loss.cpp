// Takes back the unsynced changes of a CachedFile when power fails.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <map>
#include <system_error>

#include "harness/environments/virtual/disk/cached_file.hpp"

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

// Takes back the change in the sectors that have not stored it, and counts what is lost.
void CachedFile::undo(const Change& change, const std::function<bool(off_t)>& is_stored,
                      off_t least_size, Loss& loss) {
  using Lost = LostChange::Kind;
  const bool is_resize = change.kind == Change::Kind::resize;
  if (is_resize) require_undone(::ftruncate(file_.get(), change.size_before) == 0);
  off_t bytes = 0;
  const off_t size = length_of(file_);
  const off_t end = std::min(size, change.offset + std::ssize(change.bytes));
  for (off_t at = change.offset; at < end;) {
    const off_t next = std::min(end, (at / kSector + 1) * kSector);
    if (!is_stored(at)) {
      const char* const before = change.bytes.data() + (at - change.offset);
      require_undone(::pwrite(file_.get(), before, static_cast<std::size_t>(next - at), at) > 0);
      bytes += next - at;
    }
    at = next;
  }
  // The size stays if the file was made longer or shorter by other means since.
  if (size <= change.size_after && size > change.size_before && !is_stored(size - 1)) {
    const off_t left = std::clamp(least_size, change.size_before, size);
    require_undone(::ftruncate(file_.get(), left) == 0);
    bytes += size - std::clamp(change.offset, left, size);
  }
  if (!is_resize && bytes == 0) return;
  ++loss.changes;
  if (is_resize) {
    ++loss.amounts[change.size_after < change.size_before ? Lost::truncation : Lost::extension];
  } else if (change.state == Change::State::failed) {
    loss.amounts[Lost::failed_bytes] += bytes;
  } else if (change.kind == Change::Kind::mapped_write) {
    ++loss.amounts[Lost::pages];
  } else {
    loss.amounts[Lost::bytes] += bytes;
  }
}

// Takes back the first such change and all later ones, as if nothing was written back since.
void CachedFile::undo_from_first(const Choice& is_lost, Loss& loss) {
  const auto kept = std::ranges::find_if(changes_, is_lost) - changes_.begin();
  const auto nowhere = [](off_t /*at*/) { return false; };
  for (; std::ssize(changes_) > kept; changes_.pop_back()) undo(changes_.back(), nowhere, 0, loss);
}

// A block whose first write was lost reads as zeros.
void CachedFile::recount_written(Extent pages) {
  written_.remove(pages);
  for (off_t at = pages.begin; at < pages.end; at += kStoredPage) {
    const Extent block{at, at + kStoredPage};
    if (!is_all_zeros(read_extent(file_, block))) written_.add(block);
  }
}

CachedFile::Loss CachedFile::fail(const Failure& failure, Rng& chance) {
  Loss loss;
  FileDescriptor writable(::open(path_through(file_).c_str(), O_RDWR | O_CLOEXEC));
  if (!writable.is_open() && (errno == EMFILE || errno == ENFILE || errno == ENOMEM)) {
    throw std::system_error(errno, std::system_category(), "the disk cannot undo unsynced writes");
  }
  if (!writable.is_open()) return loss;  // It is a program that runs.
  file_ = std::move(writable);
  std::vector<Extent> in_doubt;  // The file may lose these blocks, or get them back.
  for (const Change& change : changes_) {
    if (change.needs_journal()) in_doubt.push_back(change.extent().whole_pages());
  }
  // In ext4 a new size or block goes through the journal, after all earlier changes of names.
  const std::set<std::uint64_t>& records = failure.lost_records;
  const bool is_cut = failure.kind != PowerFailure::posix && !records.empty();
  const auto is_lost_with_journal = [&](const Change& one) {
    if (one.kind == Change::Kind::resize) return records.contains(one.stamp.number);
    return is_cut && one.stamp.number > *records.begin() && one.needs_journal();
  };
  undo_from_first(is_lost_with_journal, loss);
  save_if([](const Change& one) {
    return one.kind == Change::Kind::resize || one.state == Change::State::flushed;
  });
  const auto is_never_stored = [&](const Change& one) {
    return one.state == Change::State::failed ||
           (one.kind == Change::Kind::mapped_write && failure.loses_mapped_pages);
  };
  undo_from_first(is_never_stored, loss);
  if (!changes_.empty()) {
    Remains remains(changes_, failure.kind, chance);
    for (std::size_t i = changes_.size(); i-- > 0;) {
      const auto is_stored = [&](off_t at) { return remains.has(i, at); };
      undo(changes_[i], is_stored, remains.least_size(i), loss);
    }
  }
  for (const Extent pages : in_doubt) recount_written(pages);
  return loss;
}

}  // namespace faultline::virtual_time
