// Calls that sync files, and those that change their size or their blocks.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <filesystem>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/checkpoints/regions.hpp"

namespace faultline::virtual_time {
namespace {

// Returns false if the call will fail or has nothing to write, as for a pipe or a closed
// descriptor.
bool reaches_disk(const Thread& thread) {
  const long call = thread.tracee.call();
  if (call == SYS_sync) return true;
  if (call == SYS_msync) {
    return (thread.tracee.argument(2) & ~std::uint64_t{MS_INVALIDATE}) == MS_SYNC;
  }
  struct stat about {};
  return ::stat(our_descriptor(thread, descriptor_of(thread)).c_str(), &about) == 0 &&
         (S_ISREG(about.st_mode) || S_ISDIR(about.st_mode) || call == SYS_syncfs) &&
         (Disk::look_at(thread, descriptor_of(thread)).flags & O_PATH) == 0;
}

// The disk takes its time.
Reply sync(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::not_yet && !reaches_disk(thread)) return Reply::kernel();
  if (thread.process->is_timeless) return 0;
  constexpr Duration kLeast = 200 * kMicrosecond;
  constexpr Duration kMore = 800 * kMicrosecond;
  constexpr Duration kMostOfSlow = 2 * kSecond;
  Disk& disk = supervisor.files.disk;
  const long call = thread.tracee.call();
  const bool is_of_descriptor = call == SYS_fsync || call == SYS_fdatasync;
  if (thread.woken == Woken::by_time && call == SYS_sync) {  // It has no way to report an error.
    disk.end_sync(thread);
    return 0;
  }
  if (thread.woken == Woken::by_time) {
    return end_sync(supervisor, thread, is_of_descriptor ? descriptor_of(thread) : -1);
  }
  if (thread.woken == Woken::by_signal) {
    supervisor.processes.scheduler.sleep(thread, thread.deadline);
    return Reply::waits();
  }
  if (is_of_descriptor) {
    disk.begin_sync(thread, descriptor_of(thread), call == SYS_fdatasync);
    note_sync(supervisor, thread, descriptor_of(thread));
  } else if (call == SYS_msync) {  // Without MS_SYNC the kernel only checks the addresses.
    const long checked = thread.tracee.carry_out(
        call, {thread.tracee.argument(0), thread.tracee.argument(1), MS_ASYNC});
    if (checked != 0) return checked;
    disk.begin_sync_of_memory(thread, thread.tracee.argument(0), thread.tracee.argument(1));
  } else {
    disk.begin_sync(thread);
  }
  const bool is_slow = disk.fault_of(*thread.process->host) == DiskFault::slow;
  const Duration most = std::max(is_slow ? kMostOfSlow : kMore + supervisor.world.pace.syncs,
                                 disk.slowness_of(thread.process->host->node));
  if (supervisor.world.pace.syncs > 0) supervisor.world.has_pace_delayed = true;
  const Duration taken = kLeast + supervisor.world.chance().between(0, most);
  supervisor.processes.scheduler.sleep(thread, own_now(supervisor, thread) + taken);
  return Reply::waits();
}

// It makes nothing safe. But what it has waited for is safe after any later sync.
Reply sync_range(Supervisor& supervisor, Thread& thread) {
  constexpr std::uint64_t kWaits = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  const Tracee& tracee = thread.tracee;
  if ((tracee.argument(3) & kWaits) != kWaits) return Reply::kernel();
  const long result = thread.tracee.carry_out();
  if (result != 0) return result;
  Extent extent{.begin = static_cast<off_t>(tracee.argument(1))};
  const auto size = static_cast<off_t>(tracee.argument(2));
  if (size != 0) extent.end = std::min(extent.end, extent.begin + size);
  supervisor.files.disk.write_to_device(thread, descriptor_of(thread), extent);
  return result;
}

Reply resize(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::string path = tracee.call() == SYS_ftruncate
                               ? our_descriptor(thread, descriptor_of(thread))
                               : our_path(thread, AT_FDCWD, tracee.text(tracee.argument(0)), true);
  supervisor.files.disk.before_resize(thread, path, static_cast<off_t>(tracee.argument(1)));
  note_change(supervisor, thread, path);
  return Reply::kernel();
}

// Memory for what is not written yet would have to be cleared, for many programs at each start. So
// the file only gets its length, and the disk notes the blocks.
Reply allocate(Supervisor& supervisor, Thread& thread) {
  constexpr std::uint64_t kPunch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
  constexpr off_t kMaxLength = off_t{1} << 44;  // of a file in ext4
  Tracee& tracee = thread.tracee;
  Disk& disk = supervisor.files.disk;
  const auto [file, mode, offset, size, unused, unused_too] = tracee.arguments();
  const int descriptor = descriptor_of(thread);
  const std::string path = our_descriptor(thread, descriptor);
  const bool is_known =
      mode == kPunch || (mode & ~std::uint64_t{FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE}) == 0;
  struct stat about {};
  if (!is_known || static_cast<off_t>(offset) < 0 || static_cast<off_t>(size) <= 0 ||
      ::stat(path.c_str(), &about) != 0 || !S_ISREG(about.st_mode) ||
      (Disk::look_at(thread, descriptor).flags & O_ACCMODE) == O_RDONLY) {
    return Reply::kernel();  // It has the right error.
  }
  if (offset + size > kMaxLength) return -EFBIG;
  const Extent extent{static_cast<off_t>(offset), static_cast<off_t>(offset + size)};
  if (mode != kPunch && disk.fault_of(thread, descriptor) == DiskFault::full &&
      disk.needs_space(thread, descriptor, size, extent.begin)) {
    return -ENOSPC;
  }
  if (mode == kPunch || (mode & FALLOC_FL_ZERO_RANGE) != 0) {
    disk.before_punch(thread, descriptor, extent);
    note_change(supervisor, thread, path);
    const long punched = tracee.carry_out(SYS_fallocate, {file, kPunch, offset, size});
    if (punched != 0 || mode == kPunch) return punched;
  }
  disk.reserve(thread, descriptor, extent);
  if ((mode & FALLOC_FL_KEEP_SIZE) != 0 || about.st_size >= extent.end) return 0;
  disk.before_resize(thread, path, extent.end);
  return tracee.carry_out(SYS_ftruncate, {file, offset + size});
}

// Linux reports an error of the disk once through each open file. Without that, a thread with a
// descriptor of its own would take its writes for safe after another thread's sync has failed.
void pass_on_error(Supervisor& supervisor, const Thread& failed, int descriptor,
                   const std::set<ino_t>& files) {
  for (const auto& process : supervisor.processes.all) {
    if (process->host != failed.process->host || process->threads.empty()) continue;
    const bool is_same = process.get() == failed.process;
    if (is_same && failed.tracee.call() == SYS_msync) continue;  // It has mapped its open file.
    const Thread& thread = *process->threads.front();
    for (const FileExtent& mapped :
         files_mapped_at(thread.tracee.tid(), 0, UINT64_MAX / 2, supervisor.files.disk.device())) {
      if (files.contains(mapped.file)) process->unreported_errors[-1] = mapped.file;
    }
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(
             fmt::format("/proc/{}/fd", thread.tracee.tid()), ignored)) {
      const int number = std::stoi(entry.path().filename());
      const ino_t file = supervisor.files.disk.number_of(thread, number);
      if (files.contains(file) && !(is_same && number == descriptor)) {
        process->unreported_errors[number] = file;
      }
    }
  }
}

// The next sync finds by the page tables which of these pages the program has touched since.
void drop_mapped_pages(Thread& thread, dev_t device, const std::set<ino_t>& files) {
  for (const Region& region : regions_of(thread.tracee.tid()).special) {
    if (region.is_shared && region.inode.device == device && files.contains(region.inode.number)) {
      thread.tracee.carry_out(SYS_madvise, {region.begin, region.size, MADV_DONTNEED});
    }
  }
}

}  // namespace

long fail_sync(Supervisor& supervisor, Thread& thread, int descriptor, int error) {
  thread.process->unreported_errors.erase(descriptor);
  const std::set<ino_t> files = supervisor.files.disk.fail_sync(thread);
  if (files.empty()) return -error;
  pass_on_error(supervisor, thread, descriptor, files);
  drop_mapped_pages(thread, supervisor.files.disk.device(), files);
  return -error;
}

long end_sync(Supervisor& supervisor, Thread& thread, int descriptor) {
  Disk& disk = supervisor.files.disk;
  if (disk.fault_of(*thread.process->host) == DiskFault::sync_errors &&
      supervisor.world.chance().chance(1, 2)) {
    return fail_sync(supervisor, thread, descriptor, EIO);
  }
  disk.end_sync(thread);
  const auto earlier = thread.process->unreported_errors.extract(descriptor);
  if (descriptor < 0) return earlier ? -EIO : 0;
  if (!earlier && !disk.has_unseen_errors()) return 0;
  const ino_t file = disk.number_of(thread, descriptor);
  return disk.take_unseen_error(file) || (earlier && earlier.mapped() == file) ? -EIO : 0;
}

std::span<const Call> storage_calls() {
  static constexpr Call kCalls[] = {
      {SYS_fsync, sync},      {SYS_fdatasync, sync},   {SYS_sync, sync},
      {SYS_msync, sync},      {SYS_syncfs, sync},      {SYS_sync_file_range, sync_range},
      {SYS_truncate, resize}, {SYS_ftruncate, resize}, {SYS_fallocate, allocate},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
