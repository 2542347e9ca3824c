#include "harness/environments/virtual/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <string_view>
#include <system_error>

#include "harness/core/tools/utf8.hpp"

namespace faultline::virtual_time {
namespace {

constexpr off_t kSector = 512;
constexpr off_t kStoredPage = 4096;  // what a file system writes at a time, at least
// Linux writes back what is older than 30 s, and looks every 5 s. The rest is for the disk.
constexpr Duration kWrittenBack = 40 * kSecond;

std::string path_of(const Thread& thread, const char* kind, int descriptor) {
  return fmt::format("/proc/{}/{}/{}", thread.tracee.tid(), kind, descriptor);
}

off_t size_of(const local::FileDescriptor& file) {
  struct stat about {};
  return ::fstat(file.get(), &about) == 0 ? about.st_size : 0;
}

}  // namespace

Disk::Opened Disk::look_at(const Thread& thread, int descriptor) {
  // This is done for every write, and a stream would cost more than the kernel's part of it.
  const local::FileDescriptor file(
      ::open(path_of(thread, "fdinfo", descriptor).c_str(), O_RDONLY | O_CLOEXEC));
  std::array<char, 64> text{};  // "pos:\t4096\nflags:\t0100002\n..."
  if (!file.is_open() || ::read(file.get(), text.data(), text.size() - 1) <= 0) {
    throw std::system_error(errno, std::system_category(), "the disk cannot look at an open file");
  }
  const auto number_after = [&](std::string_view name, int base) {
    const std::size_t at = std::string_view(text.data()).find(name);
    return at == std::string_view::npos ? 0
                                        : std::strtoll(&text.at(at + name.size()), nullptr, base);
  };
  return {number_after("pos:", 10), static_cast<int>(number_after("flags:", 8))};
}

Disk::Disk(const std::string& folder, PowerFailure failure, const World& world)
    : failure_(failure), world_(world) {
  struct stat about {};
  ::stat(folder.c_str(), &about);
  device_ = about.st_dev;
}

ino_t Disk::number_of(const Thread& thread, int descriptor) const {
  return thread.process->host->node == kClients ? 0 : number_of(path_of(thread, "fd", descriptor));
}

ino_t Disk::number_of(const std::string& path) const {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return 0;
  return S_ISREG(about.st_mode) && about.st_dev == device_ ? about.st_ino : 0;
}

Disk::Stored& Disk::open(const Thread& thread, int descriptor, ino_t number) {
  const auto found = files_.find(number);
  if (found != files_.end()) return found->second;
  forget_removed();
  Stored stored;
  stored.host = thread.process->host->node;
  stored.file =
      local::FileDescriptor(::open(path_of(thread, "fd", descriptor).c_str(), O_RDWR | O_CLOEXEC));
  if (!stored.file.is_open()) {  // its writes would silently survive every power failure
    throw std::system_error(errno, std::system_category(), "the disk cannot keep track of a file");
  }
  return files_.emplace(number, std::move(stored)).first->second;
}

// Each is open here as long as it has changes that are not safe.
void Disk::forget_removed() {
  constexpr std::size_t kMany = 64;
  if (files_.size() < kMany) return;
  std::erase_if(files_, [](const auto& entry) {
    struct stat about {};
    return ::fstat(entry.second.file.get(), &about) == 0 && about.st_nlink == 0;
  });
}

void Disk::before_write(const Thread& thread, int descriptor, std::size_t size) {
  note_write(thread, descriptor, size, std::nullopt, false);
}

off_t Disk::position_of(const Thread& thread, int descriptor) {
  const Opened opened = look_at(thread, descriptor);
  struct stat about {};
  const bool appends = (opened.flags & O_APPEND) != 0 &&
                       ::stat(path_of(thread, "fd", descriptor).c_str(), &about) == 0;
  return appends ? about.st_size : opened.position;
}

DiskFault Disk::fault_of(const Host& host) const {
  const auto found = faults_.find(host.node);
  return found == faults_.end() ? DiskFault::none : found->second;
}

DiskFault Disk::fault_of(const Thread& thread, int descriptor) const {
  const DiskFault fault = fault_of(*thread.process->host);
  return fault == DiskFault::none || number_of(thread, descriptor) != 0 ? fault : DiskFault::none;
}

bool Disk::is_full_for(const Thread& thread, const std::string& path) const {
  if (fault_of(*thread.process->host) != DiskFault::full) return false;
  struct stat folder {};
  return ::stat(path.substr(0, path.rfind('/') + 1).c_str(), &folder) == 0 &&
         folder.st_dev == device_;
}

bool Disk::grows(const Thread& thread, int descriptor, std::size_t size,
                 std::optional<off_t> offset) {
  struct stat about {};
  const off_t begin = offset ? *offset : position_of(thread, descriptor);
  return ::stat(path_of(thread, "fd", descriptor).c_str(), &about) == 0 &&
         begin + static_cast<off_t>(size) > about.st_size;
}

void Disk::before_write(const Thread& thread, int descriptor, std::size_t size, off_t offset,
                        bool at_once) {
  if (offset >= 0) note_write(thread, descriptor, size, offset, at_once);
}

// Looking into /proc is slow, so nothing is asked there twice.
void Disk::note_write(const Thread& thread, int descriptor, std::size_t size,
                      std::optional<off_t> place, bool at_once) {
  const ino_t number = failure_ == PowerFailure::none ? 0 : number_of(thread, descriptor);
  if (number == 0) return;
  const Opened opened = look_at(thread, descriptor);
  if ((opened.flags & O_ACCMODE) == O_RDONLY) return;  // the kernel refuses the write
  if (at_once || (opened.flags & O_DSYNC) != 0) {
    files_.erase(number);  // older changes must not be undone over it
    return;
  }
  Stored& stored = open(thread, descriptor, number);
  const off_t before = size_of(stored.file);
  const off_t offset = place.value_or((opened.flags & O_APPEND) != 0 ? before : opened.position);
  const off_t end = offset + static_cast<off_t>(size);
  Change change{next_++, world_.now(), offset, before, std::max(before, end), {}};
  if (offset < before) {
    change.bytes.resize(static_cast<std::size_t>(std::min(before, end) - offset));
    const ssize_t read =
        ::pread(stored.file.get(), change.bytes.data(), change.bytes.size(), offset);
    change.bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(0, read)));
  }
  stored.changes.push_back(std::move(change));
}

void Disk::begin_sync(const Thread& thread, int descriptor) {
  const ino_t number = number_of(thread, descriptor);
  if (number != 0) syncing_[&thread] = {number, next_};
}

void Disk::begin_sync(const Thread& thread) {
  syncing_[&thread] = {0, next_};
}

void Disk::end_sync(const Thread& thread) {
  const auto found = syncing_.find(&thread);
  if (found == syncing_.end()) return;
  const Sync sync = found->second;
  syncing_.erase(found);
  for (auto entry = files_.begin(); entry != files_.end();) {
    auto& [number, file] = *entry;
    const bool is_meant =
        sync.file != 0 ? number == sync.file : file.host == thread.process->host->node;
    if (is_meant) {
      std::erase_if(file.changes, [&](const Change& one) { return one.number < sync.until; });
    }
    entry = file.changes.empty() ? files_.erase(entry) : std::next(entry);
  }
}

// What a disk has of a file's changes when power fails: of each sector the first few. A file's new
// length is stored after all that it grew by.
class Disk::Remains {
 public:
  Remains(const std::vector<Change>& changes, PowerFailure failure, Rng& chance)
      : chance_(chance), count_(changes.size()), old_size_(changes.front().size_before) {
    kept_ = chance.chance(1, 2) ? 0 : chance.below(count_ + 1);
    const bool may_tear = failure != PowerFailure::last && kept_ < count_;
    if (may_tear && chance.chance(1, 2)) tear(changes[kept_]);
    in_any_order_ = failure == PowerFailure::any && chance.chance(1, 2);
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
  // How long the file is without this change, which it grew by.
  off_t size_without(std::size_t index, const Change& change) const {
    return index == kept_ ? std::max(change.size_before, torn_at_) : change.size_before;
  }

 private:
  struct Page {
    off_t torn_at = 0;
    std::size_t begin = 0;  // so many changes it has up to there
    std::size_t end = 0;    // and from there on
  };

  // In what was there already at a sector, else at a page.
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

// Returns whether anything is lost by it.
bool Disk::undo(const Stored& stored, std::size_t index, Remains& remains) {
  const Change& change = stored.changes[index];
  const off_t size = size_of(stored.file);
  const off_t end = std::min(size, change.offset + std::ssize(change.bytes));
  bool lost = false;
  for (off_t at = change.offset; at < end;) {
    const off_t next = std::min(end, (at / kSector + 1) * kSector);
    if (!remains.has(index, at)) {
      const char* const before = change.bytes.data() + (at - change.offset);
      lost |= ::pwrite(stored.file.get(), before, static_cast<std::size_t>(next - at), at) > 0;
    }
    at = next;
  }
  // Unless it was made longer or shorter by other means since.
  if (size != change.size_after || size == change.size_before) return lost;
  if (remains.has(index, size - 1)) return lost;
  return ::ftruncate(stored.file.get(), remains.size_without(index, change)) == 0 || lost;
}

void Disk::before_rename(const std::string& from, const std::string& to) {
  if (number_of(to) != 0) files_.erase(number_of(from));
}

void Disk::before_resize(const Thread& thread, int descriptor, off_t size) {
  resize(number_of(thread, descriptor), size);
}

// What was cut off is gone: were it undone later, old bytes would come back into what was written
// there since.
void Disk::resize(ino_t number, off_t size) {
  if (number == 0 || size < 0) return;
  if (size == 0) {
    emptied_.insert(number);
    files_.erase(number);
    return;
  }
  const auto found = files_.find(number);
  if (found == files_.end()) return;
  for (Change& change : found->second.changes) {
    const off_t left = std::clamp<off_t>(size - change.offset, 0, std::ssize(change.bytes));
    change.bytes.resize(static_cast<std::size_t>(left));
    change.size_before = std::min(change.size_before, size);
    change.size_after = std::min(change.size_after, size);
  }
}

void Disk::store(NodeId host) {
  std::erase_if(files_, [host](const auto& entry) { return entry.second.host == host; });
}

bool Disk::is_open(ino_t number) const {
  const auto own = files_.find(number);
  const std::string ours =
      own == files_.end() ? "" : fmt::format("/proc/{}/fd/{}", ::getpid(), own->second.file.get());
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored)) {
    const std::string name = process.path().filename().string();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    for (const auto& file : std::filesystem::directory_iterator(process.path() / "fd", ignored)) {
      const std::string path = file.path().string();
      if (path != ours && number_of(path) == number) return true;
    }
  }
  return false;
}

void Disk::store_closed() {
  std::erase_if(emptied_, [&](ino_t number) {
    if (is_open(number)) return false;
    files_.erase(number);
    return true;
  });
}

void Disk::before_open(const std::string& path, bool empties) {
  const ino_t number = number_of(path);
  if (number == 0) return;
  if (emptied_.contains(number)) store_closed();
  if (empties) resize(number, 0);
}

Disk::Loss Disk::fail(NodeId host, Rng& chance) {
  constexpr std::size_t kMaxFiles = 20;
  store_closed();
  Loss loss;
  for (auto entry = files_.begin(); entry != files_.end();) {
    Stored& file = entry->second;
    if (file.host != host) {
      ++entry;
      continue;
    }
    const Time safe = world_.now() - kWrittenBack;
    std::erase_if(file.changes, [safe](const Change& one) { return one.at < safe; });
    if (!file.changes.empty()) {
      Remains remains(file.changes, failure_, chance);
      std::size_t lost = 0;
      for (std::size_t i = file.changes.size(); i-- > 0;) lost += undo(file, i, remains) ? 1 : 0;
      loss.writes += lost;
      if (lost > 0 && loss.files.size() < kMaxFiles) {
        std::error_code ignored;
        const std::string link = fmt::format("/proc/self/fd/{}", file.file.get());
        loss.files.insert(printable(std::filesystem::read_symlink(link, ignored).string()));
      }
    }
    entry = files_.erase(entry);
  }
  return loss;
}

}  // namespace faultline::virtual_time
