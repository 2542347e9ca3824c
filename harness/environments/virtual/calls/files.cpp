// Calls on descriptors that may be ours. Each of those has one of the kernel's in its place, so
// that numbers, copies, fork() and exec are the kernel's business.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <optional>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/files/signal_file.hpp"
#include "harness/environments/virtual/network/interfaces.hpp"

namespace faultline::virtual_time {
namespace {

int descriptor_of(const Thread& thread) {
  return static_cast<int>(thread.tracee.argument(0));
}

Reply read_into(Supervisor& supervisor, Thread& thread, const Pieces& pieces) {
  const auto file = thread.process->file(descriptor_of(thread));
  std::string bytes;
  long result = file->read(bytes, size_of(pieces));
  if (result > 0 && !scatter(thread, pieces, bytes)) result = -EFAULT;
  supervisor.loading.pages.answers().note(descriptor_of(thread), *file);
  return or_wait(supervisor, thread, *file, result, file->longest_read);
}

Reply write_from(Supervisor& supervisor, Thread& thread, const Pieces& pieces) {
  const auto file = thread.process->file(descriptor_of(thread));
  const auto bytes = gather(thread, pieces);
  if (!bytes) return -EFAULT;
  const long result = file->write(*bytes);
  supervisor.loading.pages.answers().note(descriptor_of(thread), *file);
  return or_wait_to_write(supervisor, thread, *file, result);
}

bool is_ours(const Thread& thread) {
  return thread.process->file(descriptor_of(thread)) != nullptr;
}

Pieces one_piece(const Thread& thread) {
  return {{thread.tracee.argument(1), thread.tracee.argument(2)}};
}

Pieces many_pieces(const Thread& thread) {
  return pieces_at(thread, thread.tracee.argument(1), thread.tracee.argument(2));
}

Reply read_kernels(Supervisor& supervisor, Thread& thread) {
  const int descriptor = descriptor_of(thread);
  if (fails_to_read(supervisor, thread, descriptor)) return -EIO;
  const bool may_be_damaged = supervisor.files.corruption.affects(thread.process->host->node) &&
                              supervisor.files.disk.number_of(thread, descriptor) != 0;
  if (!may_be_damaged) return Reply::kernel();
  const long call = thread.tracee.call();
  const auto offset = static_cast<off_t>(thread.tracee.argument(3));  // -1 with preadv2(): none
  const bool has_offset = call != SYS_read && call != SYS_readv && offset >= 0;
  const bool has_one_piece = call == SYS_read || call == SYS_pread64;
  return read_corrupted(supervisor, thread, descriptor,
                        has_one_piece ? one_piece(thread) : many_pieces(thread),
                        has_offset ? std::optional(offset) : std::nullopt);
}

Reply read(Supervisor& supervisor, Thread& thread) {
  const auto file = thread.process->file(descriptor_of(thread));
  if (const auto* const signals = dynamic_cast<SignalFile*>(file.get())) {
    if (signals->ready() == 0) return or_wait(supervisor, thread, *file, -EAGAIN, 0);
    return signals->take(thread);
  }
  return is_ours(thread) ? read_into(supervisor, thread, one_piece(thread))
                         : read_kernels(supervisor, thread);
}

Reply readv(Supervisor& supervisor, Thread& thread) {
  return is_ours(thread) ? read_into(supervisor, thread, many_pieces(thread))
                         : read_kernels(supervisor, thread);
}

Reply write_pieces(Supervisor& supervisor, Thread& thread, const Pieces& pieces) {
  if (is_ours(thread)) return write_from(supervisor, thread, pieces);
  const long begun = begin_write(supervisor, thread, descriptor_of(thread), size_of(pieces));
  return begun != 0 ? Reply(begun) : Reply::kernel();
}

Reply write(Supervisor& supervisor, Thread& thread) {
  return write_pieces(supervisor, thread, one_piece(thread));
}

Reply writev(Supervisor& supervisor, Thread& thread) {
  return write_pieces(supervisor, thread, many_pieces(thread));
}

Reply write_at(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Pieces pieces = tracee.call() == SYS_pwrite64 ? one_piece(thread) : many_pieces(thread);
  constexpr std::uint64_t kAtOnce = 2 | 4;  // RWF_DSYNC, RWF_SYNC
  const bool at_once = tracee.call() == SYS_pwritev2 && (tracee.argument(5) & kAtOnce) != 0;
  std::optional<off_t> offset = static_cast<off_t>(tracee.argument(3));
  if (tracee.call() == SYS_pwritev2 && offset == -1) offset.reset();
  const long begun =
      begin_write(supervisor, thread, descriptor_of(thread), size_of(pieces), offset, at_once);
  return begun != 0 ? Reply(begun) : Reply::kernel();
}

// Returns false if the call will fail or has nothing to write, as for a pipe or a closed
// descriptor.
bool reaches_disk(const Thread& thread) {
  const long call = thread.tracee.call();
  if (call == SYS_sync) return true;
  if (call == SYS_msync)
    return thread.tracee.argument(2) == MS_SYNC ||
           thread.tracee.argument(2) == (MS_SYNC | MS_INVALIDATE);
  struct stat about {};
  return ::stat(our_descriptor(thread, descriptor_of(thread)).c_str(), &about) == 0 &&
         (S_ISREG(about.st_mode) || S_ISDIR(about.st_mode) || call == SYS_syncfs);
}

// The disk takes its time.
Reply sync(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::not_yet && !reaches_disk(thread)) return Reply::kernel();
  if (thread.process->is_timeless) return 0;
  constexpr Duration kLeast = 200 * kMicrosecond;
  constexpr Duration kMore = 800 * kMicrosecond;
  constexpr Duration kMostOfSlow = 2 * kSecond;
  const DiskFault fault = supervisor.files.disk.fault_of(*thread.process->host);
  if (thread.woken == Woken::by_time) {
    if (fault == DiskFault::sync_errors && supervisor.world.chance().chance(1, 2)) {
      supervisor.files.disk.fail_sync(thread);
      return -EIO;
    }
    supervisor.files.disk.end_sync(thread);
    return 0;
  }
  if (thread.woken == Woken::by_signal) {
    supervisor.processes.scheduler.sleep(thread, thread.deadline);
    return Reply::waits();
  }
  const long call = thread.tracee.call();
  if (call == SYS_msync) {  // Without MS_SYNC the kernel only checks the addresses.
    const long checked = thread.tracee.carry_out(
        call, {thread.tracee.argument(0), thread.tracee.argument(1), MS_ASYNC});
    if (checked != 0) return checked;
  }
  if (call == SYS_fsync || call == SYS_fdatasync) {
    supervisor.files.disk.begin_sync(thread, descriptor_of(thread), call == SYS_fdatasync);
    note_sync(supervisor, thread, descriptor_of(thread));
  } else if (call == SYS_msync) {
    supervisor.files.disk.begin_sync_of_memory(thread, thread.tracee.argument(0),
                                               thread.tracee.argument(1));
  } else {
    supervisor.files.disk.begin_sync(thread);
  }
  const Duration most = fault == DiskFault::slow ? kMostOfSlow : kMore;
  const Duration taken = kLeast + supervisor.world.chance().between(0, most);
  supervisor.processes.scheduler.sleep(thread, own_now(supervisor, thread) + taken);
  return Reply::waits();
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

// Memory for what is not written yet would have to be cleared, for many programs at each start. The
// file gets its length without.
Reply allocate(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::uint64_t mode = tracee.argument(1);
  const auto offset = static_cast<off_t>(tracee.argument(2));
  const auto size = static_cast<off_t>(tracee.argument(3));
  const bool is_full =
      supervisor.files.disk.fault_of(thread, descriptor_of(thread)) == DiskFault::full;
  if (is_full && mode == 0 &&
      Disk::grows(thread, descriptor_of(thread), tracee.argument(3), offset)) {
    return -ENOSPC;
  }
  const std::string path = fmt::format("/proc/{}/fd/{}", tracee.tid(), descriptor_of(thread));
  struct stat about {};
  const bool is_plain = (mode & ~std::uint64_t{FALLOC_FL_KEEP_SIZE}) == 0 && offset >= 0 &&
                        size > 0 && size <= LONG_MAX - offset &&
                        ::stat(path.c_str(), &about) == 0 && S_ISREG(about.st_mode);
  if (!is_plain) return Reply::kernel();
  if ((mode & FALLOC_FL_KEEP_SIZE) != 0 || about.st_size - offset >= size) return 0;
  supervisor.files.disk.before_resize(thread, path, offset + size);
  return thread.tracee.carry_out(
      SYS_ftruncate, {tracee.argument(0), static_cast<std::uint64_t>(offset) + tracee.argument(3)});
}

Reply close(Supervisor& /*supervisor*/, Thread& thread) {
  thread.process->close(descriptor_of(thread));
  return Reply::kernel();
}

Reply close_range(Supervisor& /*supervisor*/, Thread& thread) {
  const std::uint64_t first = thread.tracee.argument(0);
  const std::uint64_t last = thread.tracee.argument(1);
  if ((thread.tracee.argument(2) & CLOSE_RANGE_CLOEXEC) != 0) return Reply::kernel();
  std::vector<int> closed;
  for (const auto& [number, file] : thread.process->files) {
    const auto known = static_cast<std::uint64_t>(number);
    if (known >= first && known <= last) closed.push_back(number);
  }
  for (const int number : closed) thread.process->close(number);
  return Reply::kernel();
}

// The kernel copies what stands in its place, and says under which number.
Reply copy(Supervisor& /*supervisor*/, Thread& thread) {
  const auto file = thread.process->file(descriptor_of(thread));
  const long copied = thread.tracee.carry_out();
  if (copied < 0 || copied == descriptor_of(thread)) return copied;
  if (file) {
    thread.process->open(static_cast<int>(copied), file);
  } else {
    thread.process->close(static_cast<int>(copied));  // dup2() closes what was there
  }
  return copied;
}

// Who waited for a lock in the kernel would hold up everybody: it is asked for again and again.
Reply try_lock(Supervisor& supervisor, Thread& thread, const Tracee::Arguments& without_waiting) {
  constexpr Duration kInterval = kMillisecond;
  if (thread.woken == Woken::by_signal) return interrupted(thread);
  if (thread.woken != Woken::not_yet) return Reply::again();
  const long result = thread.tracee.carry_out(thread.tracee.call(), without_waiting);
  if (result != -EAGAIN) return result;
  supervisor.processes.scheduler.sleep(thread, own_now(supervisor, thread) + kInterval);
  return Reply::waits();
}

Reply lock_file(Supervisor& supervisor, Thread& thread) {
  const std::uint64_t operation = thread.tracee.argument(1);
  if ((operation & LOCK_NB) != 0) return Reply::kernel();
  return try_lock(supervisor, thread, {thread.tracee.argument(0), operation | LOCK_NB});
}

Reply lock_record(Supervisor& supervisor, Thread& thread, int without_waiting) {
  return try_lock(supervisor, thread,
                  {thread.tracee.argument(0), static_cast<std::uint64_t>(without_waiting),
                   thread.tracee.argument(2)});
}

Reply control_file(Supervisor& supervisor, Thread& thread) {
  const auto command = static_cast<int>(thread.tracee.argument(1));
  if (command == F_DUPFD || command == F_DUPFD_CLOEXEC) return copy(supervisor, thread);
  if (command == F_SETLKW) return lock_record(supervisor, thread, F_SETLK);
  if (command == F_OFD_SETLKW) return lock_record(supervisor, thread, F_OFD_SETLK);
  const auto file = thread.process->file(descriptor_of(thread));
  if (!file) return Reply::kernel();
  switch (command) {
    case F_GETFD:
    case F_SETFD: return Reply::kernel();
    case F_GETFL: return O_RDWR | (file->nonblocking ? O_NONBLOCK : 0);
    case F_SETFL:
      file->nonblocking = (thread.tracee.argument(2) & O_NONBLOCK) != 0;
      file->forget();
      return 0;
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ: return 65536;
    case F_SETOWN: return 0;
    default: return -EINVAL;
  }
}

// What any socket can be asked of its host's interfaces.
Reply ask_interfaces(const Exchange& exchange, const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Interfaces all = interfaces_of(exchange.ip_of(thread.process->host->node), exchange.prefix);
  const std::uint64_t at = tracee.argument(2);
  if (tracee.argument(1) != SIOCGIFCONF) {
    auto about = tracee.value<ifreq>(at);
    const auto result = ask_interface(all, tracee.argument(1), about);
    if (!result) return -ENOTTY;
    return tracee.put(at, about) ? *result : -EFAULT;
  }
  auto list = tracee.value<ifconf>(at);
  const auto room = static_cast<std::size_t>(std::max(list.ifc_len, 0)) / sizeof(ifreq);
  const auto to = reinterpret_cast<std::uint64_t>(list.ifc_req);
  const std::size_t count = to == 0 ? all.size() : std::min(room, all.size());
  for (std::size_t i = 0; to != 0 && i < count; ++i) {
    ifreq about{};
    ::strncpy(about.ifr_name, all.at(i).name, IFNAMSIZ);
    ask_interface(all, SIOCGIFADDR, about);
    if (!tracee.put(to + i * sizeof about, about)) return -EFAULT;
  }
  list.ifc_len = static_cast<int>(count * sizeof(ifreq));
  return tracee.put(at, list) ? 0L : -EFAULT;
}

Reply control_device(Supervisor& supervisor, Thread& thread) {
  const auto file = thread.process->file(descriptor_of(thread));
  if (!file) return Reply::kernel();
  const std::uint64_t at = thread.tracee.argument(2);
  switch (thread.tracee.argument(1)) {
    case FIONBIO:
      file->nonblocking = thread.tracee.value<int>(at) != 0;
      file->forget();
      return 0;
    case FIONREAD: return thread.tracee.put(at, static_cast<int>(file->unread())) ? 0L : -EFAULT;
    case FIOASYNC: return 0;  // As with O_ASYNC, no signal is ever sent.
    case FIOCLEX:
    case FIONCLEX: return Reply::kernel();
    default: return ask_interfaces(supervisor.network.exchange, thread);
  }
}

Reply make_pipe(Supervisor& /*supervisor*/, Thread& thread) {
  const std::uint64_t flags = thread.tracee.call() == SYS_pipe2 ? thread.tracee.argument(1) : 0;
  const long made = thread.tracee.carry_out();
  if (made < 0) return made;
  const auto ends = thread.tracee.value<std::array<int, 2>>(thread.tracee.argument(0));
  const Pipe::Ends pipe = Pipe::make();
  pipe.reader->nonblocking = pipe.writer->nonblocking = (flags & O_NONBLOCK) != 0;
  thread.process->open(ends[0], pipe.reader);
  thread.process->open(ends[1], pipe.writer);
  return made;
}

Reply make_counter(Supervisor& /*supervisor*/, Thread& thread) {
  const std::uint64_t value = thread.tracee.argument(0) & UINT32_MAX;
  const std::uint64_t flags = thread.tracee.call() == SYS_eventfd2 ? thread.tracee.argument(1) : 0;
  const long made = thread.tracee.carry_out();
  if (made < 0) return made;
  auto counter = std::make_shared<EventCounter>(value, (flags & EFD_SEMAPHORE) != 0);
  counter->nonblocking = (flags & EFD_NONBLOCK) != 0;
  thread.process->open(static_cast<int>(made), counter);
  return made;
}

}  // namespace

std::span<const Call> file_calls() {
  static constexpr Call kCalls[] = {
      {SYS_read, read},
      {SYS_readv, readv},
      {SYS_pread64, read_kernels},
      {SYS_preadv, read_kernels},
      {SYS_preadv2, read_kernels},
      {SYS_write, write},
      {SYS_writev, writev},
      {SYS_pwrite64, write_at},
      {SYS_pwritev, write_at},
      {SYS_pwritev2, write_at},
      {SYS_fsync, sync},
      {SYS_fdatasync, sync},
      {SYS_sync, sync},
      {SYS_msync, sync},
      {SYS_syncfs, sync},
      {SYS_truncate, resize},
      {SYS_ftruncate, resize},
      {SYS_fallocate, allocate},
      {SYS_close, close},
      {SYS_close_range, close_range},
      {SYS_dup, copy},
      {SYS_dup2, copy},
      {SYS_dup3, copy},
      {SYS_fcntl, control_file},
      {SYS_ioctl, control_device},
      {SYS_pipe, make_pipe},
      {SYS_pipe2, make_pipe},
      {SYS_eventfd, make_counter},
      {SYS_eventfd2, make_counter},
      {SYS_flock, lock_file},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
