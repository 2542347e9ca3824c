#include "harness/environments/virtual/disk/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>

namespace faultline::virtual_time {
namespace {

std::string path_of(const Thread& thread, const char* kind, int descriptor) {
  return fmt::format("/proc/{}/{}/{}", thread.tracee.tid(), kind, descriptor);
}

NodeId node_of(const Thread& thread) {
  return thread.process->host->node;
}

// A command stands for an operator or a tool that the test needs. Its changes of names and sizes
// are never lost.
bool is_of_node_itself(const Thread& thread) {
  const Process* const program = thread.process->program;
  return node_of(thread) != kClients && (program == nullptr || !program->is_command);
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

Disk::Disk(std::string folder, PowerFailure failure, World& world, FileTimes& times)
    : folder_(std::move(folder)), failure_(failure), world_(world), times_(times) {
  struct stat about {};
  ::stat(folder_.c_str(), &about);
  device_ = about.st_dev;
}

ino_t Disk::number_of(const Thread& thread, int descriptor) const {
  return node_of(thread) == kClients ? 0 : number_of(path_of(thread, "fd", descriptor));
}

ino_t Disk::number_of(const std::string& path) const {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return 0;
  return S_ISREG(about.st_mode) && about.st_dev == device_ ? about.st_ino : 0;
}

Disk::HostDisk& Disk::disk_of(NodeId host) {
  return hosts_.try_emplace(host, failure_ != PowerFailure::posix).first->second;
}

Disk::Stored& Disk::open(NodeId host, const std::string& path, ino_t number) {
  const auto found = files_.find(number);
  if (found != files_.end()) return found->second;
  forget_removed();
  // Nobody could execute a file that is open for writing here.
  FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) {  // its writes would silently survive every power failure
    throw std::system_error(errno, std::system_category(), "the disk cannot keep track of a file");
  }
  write_back_soon();
  disk_of(host).inode_changes.try_emplace(number, stamp());
  // The kernel's holes are of use only at first: a mapping or a power failure fills them in.
  const auto [written, is_new] = written_.try_emplace(number);
  if (is_new) written->second = BlockSet::with_data(file);
  return files_.emplace(number, Stored{host, CachedFile(std::move(file), written->second)})
      .first->second;
}

bool Disk::store_other_writers(const Thread& thread, const std::string& path) {
  const HostRoot* const root = thread.process->root.get();
  const auto is_shared = [](const HostRoot::Part& part) { return !part.other_writers.empty(); };
  if (root == nullptr || std::ranges::none_of(root->parts, is_shared)) return false;
  const std::string top = fmt::format("/proc/{}/root", thread.tracee.tid());
  std::error_code ignored;  // Any other path is that of a descriptor.
  const HostRoot::Part* const volume = root->volume_of(
      path.starts_with(top) ? path.substr(top.size())
                            : std::filesystem::read_symlink(path, ignored).string());
  if (volume == nullptr) return false;
  for (const NodeId other : volume->other_writers) store(other);
  return is_shared(*volume);
}

// We keep a file open as long as it has changes that are not safe.
void Disk::forget_removed(std::size_t least_count) {
  if (files_.size() < least_count) return;
  std::set<ino_t> may_return;
  for (const auto& [host, disk] : hosts_) may_return.merge(disk.journal.removed_files());
  std::erase_if(files_, [&](const auto& entry) {
    struct stat about {};
    return !may_return.contains(entry.first) &&
           ::fstat(entry.second.cache.file().get(), &about) == 0 && about.st_nlink == 0;
  });
}

// Looking at intervals also dates the writes through mappings, to within one interval.
void Disk::write_back_soon() {
  constexpr Duration kInterval = 10 * kSecond;
  if (std::exchange(will_write_back_, true)) return;
  world_.quietly_at(world_.now() + kInterval, [this] {
    will_write_back_ = false;
    forget_removed(0);
    for (auto& [number, stored] : files_) {
      stored.cache.find_mapped_writes(stamp());
      stored.cache.write_back(world_.now());
    }
    std::erase_if(files_, [](const auto& entry) { return entry.second.cache.is_clean(); });
    if (!files_.empty()) write_back_soon();
  });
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

bool Disk::needs_space(const Thread& thread, int descriptor, std::size_t size,
                       std::optional<off_t> offset) const {
  constexpr off_t kFar = off_t{1} << 60;  // The sum of two such numbers does not overflow.
  const bool appends =
      (look_at(thread, descriptor).flags & O_APPEND) != 0 && thread.tracee.call() != SYS_fallocate;
  const off_t begin =
      std::min(offset && !appends ? *offset : position_of(thread, descriptor), kFar);
  return space_.is_needed(number_of(thread, descriptor), path_of(thread, "fd", descriptor),
                          {begin, begin + static_cast<off_t>(std::min<std::size_t>(size, kFar))});
}

void Disk::reserve(const Thread& thread, int descriptor, Extent extent) {
  const ino_t number = number_of(thread, descriptor);
  if (number == 0) return;
  space_.reserve(number, extent);
  disk_of(node_of(thread)).inode_changes[number] = stamp();
}

// Looking into /proc is slow, so nothing is asked there twice.
bool Disk::before_write(const Thread& thread, int descriptor, std::size_t size,
                        std::optional<off_t> offset, bool at_once) {
  if (!can_fail() || size == 0 || offset.value_or(0) < 0) return true;
  if (thread.process->root) store_other_writers(thread, path_of(thread, "fd", descriptor));
  const ino_t number = number_of(thread, descriptor);
  if (number == 0) return true;
  const Opened opened = look_at(thread, descriptor);
  if ((opened.flags & O_ACCMODE) == O_RDONLY) return true;  // the kernel refuses the write
  CachedFile& cache = open(node_of(thread), path_of(thread, "fd", descriptor), number).cache;
  const bool appends = (opened.flags & O_APPEND) != 0;  // Linux then ignores an offset
  const off_t begin = appends ? length_of(cache.file()) : offset.value_or(opened.position);
  const Extent extent{begin, begin + static_cast<off_t>(size)};
  const bool is_direct = (opened.flags & O_DIRECT) != 0;
  if (is_direct && (extent.begin % kSector != 0 || extent.end % kSector != 0)) return false;
  const int synced = at_once ? O_SYNC : opened.flags & O_SYNC;
  cache.before_write(stamp(), extent, synced != 0 || is_direct);
  if (is_direct) note_on_device(node_of(thread), number, extent);
  if (synced != 0) finish(node_of(thread), {{{number, extent}}, synced != O_SYNC, next_});
  return true;
}

void Disk::before_punch(const Thread& thread, int descriptor, Extent extent) {
  const std::string path = path_of(thread, "fd", descriptor);
  store_other_writers(thread, path);
  const ino_t number = number_of(thread, descriptor);
  if (number == 0) return;
  space_.punch_hole(number, extent);
  if (!can_fail()) return;
  disk_of(node_of(thread)).inode_changes[number] = stamp();
  open(node_of(thread), path, number).cache.before_zeroing(stamp(), extent);
  if (failure_ != PowerFailure::posix) disk_of(node_of(thread)).on_device.insert(number);
}

void Disk::write_to_device(const Thread& thread, int descriptor, Extent extent) {
  const auto found = files_.find(number_of(thread, descriptor));
  if (found == files_.end()) return;
  found->second.cache.find_mapped_writes(stamp(), extent);
  note_on_device(node_of(thread), found->first, extent);
}

// POSIX promises nothing for these writes.
void Disk::note_on_device(NodeId host, ino_t number, Extent extent) {
  if (failure_ == PowerFailure::posix) return;
  files_.at(number).cache.write_to_device(extent);
  disk_of(host).on_device.insert(number);
}

void Disk::flush_device(HostDisk& disk, std::uint64_t until, bool commits) {
  std::erase_if(disk.on_device, [&](ino_t number) {
    const auto found = files_.find(number);
    return found == files_.end() || !found->second.cache.flush_device(until, commits);
  });
}

void Disk::before_map(const Thread& thread, int descriptor, Extent extent) {
  // Nobody knows which host has written to a page that several can map.
  if (store_other_writers(thread, path_of(thread, "fd", descriptor))) return;
  const ino_t number = loses_more_than_writes() ? number_of(thread, descriptor) : 0;
  if (number == 0 || (look_at(thread, descriptor).flags & O_ACCMODE) != O_RDWR) return;
  open(node_of(thread), path_of(thread, "fd", descriptor), number)
      .cache.before_map(stamp(), extent);
}

void Disk::begin_sync(const Thread& thread, int descriptor, bool is_data_only) {
  store_other_writers(thread, path_of(thread, "fd", descriptor));
  struct stat about {};
  const bool is_here =
      ::stat(path_of(thread, "fd", descriptor).c_str(), &about) == 0 && about.st_dev == device_;
  if (is_here) begin(thread, {{{about.st_ino}}, is_data_only && S_ISREG(about.st_mode)});
}

void Disk::begin_sync_of_memory(const Thread& thread, std::uint64_t address, std::uint64_t size) {
  begin(thread, {files_mapped_at(thread.tracee.tid(), address, size, device_), true});
}

void Disk::begin_sync(const Thread& thread) {
  if (const auto& root = thread.process->root) {
    for (const HostRoot::Part& part : root->parts) {
      for (const NodeId other : part.other_writers) store(other);
    }
  }
  Sync sync{.is_of_host = true};
  for (const auto& [number, stored] : files_) {
    if (stored.host == node_of(thread)) sync.parts.push_back({number});
  }
  begin(thread, std::move(sync));
}

void Disk::begin(const Thread& thread, Sync sync) {
  if (node_of(thread) == kClients) return;
  for (const FileExtent& part : sync.parts) {
    const auto found = files_.find(part.file);
    if (found == files_.end()) continue;
    CachedFile& cache = found->second.cache;
    if (const std::vector<off_t> failed = cache.failed_mapped_pages(); !failed.empty()) {
      cache.mark_dirty(touched_pages(thread.tracee.tid(), device_, part.file, failed));
    }
    cache.find_mapped_writes(stamp(), part.extent);
  }
  sync.until = next_;
  syncing_[&thread] = std::move(sync);
}

void Disk::end_sync(const Thread& thread) {
  if (const auto sync = syncing_.extract(&thread)) finish(node_of(thread), sync.mapped());
}

std::set<ino_t> Disk::fail_sync(const Thread& thread) {
  std::set<ino_t> failed;
  const auto sync = syncing_.extract(&thread);
  if (!sync) return failed;
  for (const FileExtent& part : sync.mapped().parts) {
    const auto found = files_.find(part.file);
    if (found != files_.end() && found->second.cache.fail_sync(part.extent, sync.mapped().until)) {
      failed.insert(part.file);
      if (sync.mapped().is_of_host) unseen_errors_.insert(part.file);
    }
  }
  return failed;
}

// ext4_sync_file() commits the last transaction that has changed the inode; for fdatasync(), the
// last one that has changed its size or its blocks. An inode that was just created or loaded counts
// as changed in both ways. A chmod or a read can change an inode without our knowing, so here every
// fsync() commits. Either way it flushes the cache of the whole device.
void Disk::finish(NodeId host, const Sync& sync) {
  HostDisk& disk = disk_of(host);
  bool commits = !sync.is_data_only;
  for (const FileExtent& part : sync.parts) {
    if (!sync.is_of_host) {
      const auto [changed, is_new] = disk.inode_changes.try_emplace(part.file);
      commits |= is_new || !disk.journal.has_committed(changed->second, world_.now());
      disk.synced.insert(part.file);
      if (failure_ == PowerFailure::posix) disk.journal.save(part.file, sync.until);
    }
    const auto found = files_.find(part.file);
    if (found == files_.end()) continue;
    commits = commits || found->second.cache.needs_journal(part.extent);
    found->second.cache.sync(part.extent, sync.until);
    if (found->second.cache.is_clean()) files_.erase(found);
  }
  flush_device(disk, sync.until, commits);
  if (failure_ == PowerFailure::posix ? sync.is_of_host : commits) disk.journal.commit(sync.until);
}

long Disk::change_names(const Thread& thread, const NameCall& call,
                        const std::function<long()>& carry_out) {
  store_other_writers(thread, call.path);
  auto change = can_fail() ? NameChange::before(call, device_) : std::nullopt;
  const long result = carry_out();
  if (result < 0 || !change || !change->complete(call)) return result;
  if (change->from && change->removed.is_open()) flush(change->new_inode);
  if (loses_more_than_writes() && node_of(thread) != kClients) {
    disk_of(node_of(thread))
        .journal.add({stamp(), 0, std::move(change)}, !is_of_node_itself(thread));
  }
  return result;
}

void Disk::flush(ino_t number) {
  const auto found = files_.find(number);
  if (found != files_.end() && failure_ != PowerFailure::posix) found->second.cache.flush(stamp());
}

void Disk::before_resize(const Thread& thread, const std::string& path, off_t size) {
  constexpr off_t kMaxRemembered = 4 << 20;  // If more is cut off, that is safe at once.
  store_other_writers(thread, path);
  const ino_t number = size >= 0 ? number_of(path) : 0;
  if (number == 0) return;
  std::error_code ignored;
  space_.resize(number, static_cast<off_t>(std::filesystem::file_size(path, ignored)), size);
  if (!can_fail()) return;
  if (size == 0 && failure_ != PowerFailure::posix) emptied_.insert(number);
  if (node_of(thread) == kClients && !files_.contains(number)) return;
  Stored& stored = open(node_of(thread), path, number);
  const off_t before = length_of(stored.cache.file());
  if (size == before) return;
  const bool can_be_lost =
      loses_more_than_writes() && is_of_node_itself(thread) && before - size <= kMaxRemembered;
  const Stamp now = stamp();
  stored.cache.before_resize(now, size, can_be_lost);
  disk_of(stored.host).journal.add({now, number}, !can_be_lost);
}

void Disk::move(dev_t from, dev_t to) {
  if (device_ == from) device_ = to;
  was_moved_ = true;
}

void Disk::store(NodeId host) {
  std::erase_if(files_, [host](const auto& entry) { return entry.second.host == host; });
  std::erase_if(unseen_errors_, [this](ino_t file) { return !files_.contains(file); });
  disk_of(host).journal.commit(next_);
}

void Disk::before_open(const Thread& thread, const std::string& path, bool empties) {
  if (emptied_.contains(number_of(path))) flush_closed();
  if (empties) before_resize(thread, path, 0);
}

}  // namespace faultline::virtual_time
