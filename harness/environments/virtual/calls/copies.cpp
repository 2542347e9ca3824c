// Calls that copy between two files without the program having the bytes.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"

namespace faultline::virtual_time {
namespace {

// Where a copy reads or writes: at an offset that the program names, or where the file stands.
struct CopyEnd {
  int descriptor;
  std::uint64_t offset_at;  // 0: where the file stands

  off_t offset(Thread& thread) const {
    if (offset_at != 0) return thread.tracee.value<off_t>(offset_at);
    return thread.tracee.carry_out(SYS_lseek, {static_cast<std::uint64_t>(descriptor), 0,
                                               static_cast<std::uint64_t>(SEEK_CUR)});
  }
  FileDescriptor open(const Thread& thread, int access) const {
    return FileDescriptor(::open(our_descriptor(thread, descriptor).c_str(), access | O_CLOEXEC));
  }
  std::string read(const Thread& thread, off_t from, std::size_t size) const {
    return read_extent(open(thread, O_RDONLY), {from, from + static_cast<off_t>(size)});
  }
  void advance(Thread& thread, off_t from, long by) const {
    const auto to = static_cast<std::uint64_t>(from + by);
    if (offset_at != 0) {
      thread.tracee.put(offset_at, to);
    } else {
      thread.tracee.carry_out(SYS_lseek, {static_cast<std::uint64_t>(descriptor), to, SEEK_SET});
    }
  }
};

// How much there is to copy, at most.
std::size_t left_in(const Thread& thread, int descriptor, off_t from, std::size_t most) {
  struct stat about {};
  const bool is_known = ::stat(our_descriptor(thread, descriptor).c_str(), &about) == 0;
  const off_t left = is_known ? std::max<off_t>(about.st_size - from, 0) : 0;
  return std::min(most, static_cast<std::size_t>(left));
}

// From a file of the kernel's into one of ours, such as a socket.
Reply send_file(Supervisor& supervisor, Thread& thread) {
  constexpr std::size_t kMost = 1 << 16;
  const Tracee& tracee = thread.tracee;
  const auto to = static_cast<int>(tracee.argument(0));
  const CopyEnd source{static_cast<int>(tracee.argument(1)), tracee.argument(2)};
  const auto receiver = thread.process->file(to);
  if (thread.process->file(source.descriptor)) return -EINVAL;  // as of any that has no offsets
  const off_t from = source.offset(thread);
  if (from < 0) return source.offset_at != 0 || from == -ESPIPE ? -EINVAL : from;
  const std::size_t size = left_in(thread, source.descriptor, from, tracee.argument(3));
  if (!receiver) {
    const long begun = begin_write(supervisor, thread, to, size);
    return begun != 0 ? begun : thread.tracee.carry_out(SYS_sendfile, thread.tracee.arguments());
  }
  const std::string bytes = source.read(thread, from, std::min(size, kMost));
  if (bytes.empty()) return 0;
  const long sent = receiver->write(bytes);
  receiver->forget();
  if (sent > 0) source.advance(thread, from, sent);
  return or_wait_to_write(supervisor, thread, *receiver, sent);
}

Reply copy_range(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const CopyEnd source{static_cast<int>(tracee.argument(0)), tracee.argument(1)};
  const auto to = static_cast<int>(tracee.argument(2));
  if (thread.process->file(source.descriptor) || thread.process->file(to)) return -EINVAL;
  const off_t from = source.offset(thread);
  if (from < 0) return from;
  const std::size_t size = left_in(thread, source.descriptor, from, tracee.argument(4));
  std::optional<off_t> offset;
  if (const std::uint64_t at = tracee.argument(3); at != 0) offset = tracee.value<off_t>(at);
  const long begun = begin_write(supervisor, thread, to, size, offset);
  return begun != 0 ? begun
                    : thread.tracee.carry_out(SYS_copy_file_range, thread.tracee.arguments());
}

// Returns whether splice() can use a file of the kernel's. It writes to devices, too, since Go
// cannot copy by itself any more once the bytes are in its pipe.
bool can_splice(const Thread& thread, int descriptor, bool is_target) {
  struct stat about {};
  if (::stat(our_descriptor(thread, descriptor).c_str(), &about) != 0) return false;
  const int flags = Disk::look_at(thread, descriptor).flags;
  if (!is_target) return S_ISREG(about.st_mode) && (flags & (O_WRONLY | O_PATH)) == 0;
  return (S_ISREG(about.st_mode) || S_ISCHR(about.st_mode)) && (flags & O_ACCMODE) != O_RDONLY &&
         (flags & O_APPEND) == 0;
}

long write_spliced(Supervisor& supervisor, Thread& thread, const CopyEnd& place,
                   std::string_view bytes) {
  const off_t at = place.offset(thread);
  const FileDescriptor file = place.open(thread, O_WRONLY);
  if (at < 0 || !file.is_open()) return -EINVAL;
  const long refused = begin_write(supervisor, thread, place.descriptor, bytes.size(), at);
  if (refused != 0) return refused;
  const long written = ::pwrite(file.get(), bytes.data(), bytes.size(), at);
  if (written < 0) return -errno;
  place.advance(thread, at, written);
  return written;
}

// One of the two files is a pipe. Bytes leave the source only as far as the other file takes them.
Reply splice(Supervisor& supervisor, Thread& thread) {
  const auto [in, in_offset, out, out_offset, wanted, flags] = thread.tracee.arguments();
  const CopyEnd source{static_cast<int>(in), in_offset};
  const CopyEnd target{static_cast<int>(out), out_offset};
  const auto from = thread.process->file(source.descriptor);
  const auto to = thread.process->file(target.descriptor);
  const auto* const from_pipe = dynamic_cast<const Pipe*>(from.get());
  const auto* const to_pipe = dynamic_cast<const Pipe*>(to.get());
  const auto is_stream = [](const File* file) {
    const auto* const socket = dynamic_cast<const Socket*>(file);
    return dynamic_cast<const Pipe*>(file) != nullptr || (socket != nullptr && socket->is_stream());
  };
  const auto channel_of = [](const Pipe* pipe) {
    return pipe != nullptr ? pipe->channel().get() : nullptr;
  };
  if (channel_of(from_pipe) == channel_of(to_pipe) ||
      !(from ? is_stream(from.get()) : can_splice(thread, source.descriptor, false)) ||
      !(to ? is_stream(to.get()) : can_splice(thread, target.descriptor, true))) {
    return -EINVAL;
  }
  if ((from && in_offset != 0) || (to && out_offset != 0)) return -ESPIPE;
  if ((from && from->access_mode() == O_WRONLY) || (to && to->access_mode() == O_RDONLY)) {
    return -EBADF;
  }
  if (wanted == 0) return 0;
  const bool pipes_wait = (flags & SPLICE_F_NONBLOCK) == 0;
  if (to_pipe != nullptr && (to_pipe->ready() & (kWritable | kBroken)) != kWritable) {
    const long result = (to_pipe->ready() & kBroken) != 0 ? -EPIPE : -EAGAIN;
    return result == -EAGAIN && !pipes_wait ? result
                                            : or_wait_to_write(supervisor, thread, *to, result);
  }
  const std::size_t most = to_pipe != nullptr ? std::min(wanted, to_pipe->free_bytes()) : wanted;
  std::string bytes;
  if (from_pipe != nullptr && from->unread() > 0) {
    bytes = from_pipe->channel()->buffer.substr(0, most);
  } else if (from) {
    const long result = from->read(bytes, most);
    if (result == -EAGAIN && from_pipe != nullptr && !pipes_wait) return result;
    if (result <= 0) return or_wait(supervisor, thread, *from, result, from->longest_read);
  } else {
    const off_t at = source.offset(thread);
    if (at < 0) return -EINVAL;
    if (fails_to_read(supervisor, thread, source.descriptor)) return -EIO;
    bytes = source.read(thread, at, most);
    source.advance(thread, at, std::ssize(bytes));
  }
  const long written = to ? to->write(bytes) : write_spliced(supervisor, thread, target, bytes);
  if (from_pipe != nullptr && written > 0) from->read(bytes, static_cast<std::size_t>(written));
  for (const auto& file : {from, to}) {
    if (file) file->forget();
  }
  return to ? or_wait_to_write(supervisor, thread, *to, written) : written;
}

// Copies from one pipe into another, and leaves the bytes in the first.
Reply tee(Supervisor& supervisor, Thread& thread) {
  constexpr unsigned kFlags = SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT;
  const auto [in, out, wanted, flags, unused, unused_too] = thread.tracee.arguments();
  if ((static_cast<unsigned>(flags) & ~kFlags) != 0) return -EINVAL;
  if (wanted == 0) return 0;
  const auto from = std::dynamic_pointer_cast<Pipe>(thread.process->file(static_cast<int>(in)));
  const auto to = std::dynamic_pointer_cast<Pipe>(thread.process->file(static_cast<int>(out)));
  if (!from || !to) return -EINVAL;
  if (from->access_mode() == O_WRONLY || to->access_mode() == O_RDONLY) return -EBADF;
  if (from->channel() == to->channel()) return -EINVAL;
  const bool waits = (flags & SPLICE_F_NONBLOCK) == 0 && !from->nonblocking && !to->nonblocking;
  if ((from->ready() & (kReadable | kHungUp)) == 0) {
    return waits ? or_wait(supervisor, thread, *from, -EAGAIN, 0) : -EAGAIN;
  }
  const long written = to->write(std::string(from->channel()->buffer, 0, wanted));
  to->forget();
  return written == -EAGAIN && !waits ? written
                                      : or_wait_to_write(supervisor, thread, *to, written);
}

}  // namespace

std::span<const Call> copy_calls() {
  static constexpr Call kCalls[] = {{SYS_sendfile, send_file},
                                    {SYS_copy_file_range, copy_range},
                                    {SYS_splice, splice},
                                    {SYS_tee, tee}};
  return kCalls;
}

}  // namespace faultline::virtual_time
