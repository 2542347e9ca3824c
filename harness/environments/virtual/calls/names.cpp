// Calls that change names and times of files. The kernel does it; what programs see of it later,
// such as when a folder was changed, is noted here, and so is what a power failure may take back.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/files/python_caches.hpp"

namespace faultline::virtual_time {
namespace {

// The path in the given arguments: of a call that takes a folder, too, its descriptor and the path.
std::string path_at(const Thread& thread, int argument, bool has_folder, bool follows = false) {
  const Tracee& tracee = thread.tracee;
  const int folder = has_folder ? static_cast<int>(tracee.argument(argument)) : AT_FDCWD;
  return our_path(thread, folder, tracee.text(tracee.argument(argument + (has_folder ? 1 : 0))),
                  follows);
}

Reply rename(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool has_folders = tracee.call() != SYS_rename;
  const std::string from = path_at(thread, 0, has_folders);
  const std::string to = path_at(thread, has_folders ? 2 : 1, has_folders);
  const bool exchanges =
      tracee.call() == SYS_renameat2 && (tracee.argument(4) & RENAME_EXCHANGE) != 0;
  note_change_of_name(supervisor, thread, from);
  note_change_of_name(supervisor, thread, to);
  return change_names(supervisor, thread, {to, from, exchanges});
}

// Makes a name for a file, or removes one. `kArgument`: which names it.
template <int kArgument, bool kHasFolder>
Reply change_name(Supervisor& supervisor, Thread& thread) {
  const std::string path = path_at(thread, kArgument, kHasFolder);
  note_change_of_name(supervisor, thread, path);
  return change_names(supervisor, thread, {path});
}

// A file from O_TMPFILE gets its name through its descriptor. A checkpoint restores such a file as
// a removed one, which the kernel refuses to link.
Reply link_at(Supervisor& supervisor, Thread& thread) {
  const std::string from = thread.tracee.text(thread.tracee.argument(1));
  const bool is_by_descriptor = from.empty() || from.find("/fd/") != std::string::npos;
  const Reply reply = change_name<2, true>(supervisor, thread);
  if (is_by_descriptor && reply.result() == -ENOENT && supervisor.processes.kinship.is_restored())
    supervisor.give_up(Supervisor::name_of(*thread.process) + " links a file from O_TMPFILE");
  return reply;
}

template <bool kHasFolder>
Reply make_folder(Supervisor& supervisor, Thread& thread) {
  const std::string path = path_at(thread, 0, kHasFolder);
  if (supervisor.files.disk.is_full_for(thread, path)) return -ENOSPC;
  if (is_lasting_python_cache(supervisor.files, path)) return -EACCES;
  note_change_of_name(supervisor, thread, path);
  const long made = change_names(supervisor, thread, {path});
  if (made == 0) note_change(supervisor, thread, path);
  return made;
}

// What is behind a descriptor is told as "socket:[17]", with a number that the kernel gives on and
// on.
template <bool kHasFolder>
Reply read_link(Supervisor& supervisor, Thread& thread) {
  const std::uint64_t at = thread.tracee.argument(kHasFolder ? 2 : 1);
  if (const std::string& program = thread.process->image.path; !program.empty()) {
    const std::string link = thread.tracee.text(thread.tracee.argument(kHasFolder ? 1 : 0));
    if (link == "/proc/self/exe" || link == fmt::format("/proc/{}/exe", thread.process->number)) {
      const std::size_t length =
          std::min(program.size(), thread.tracee.argument(kHasFolder ? 3 : 2));
      return thread.tracee.write(at, program.data(), length) ? static_cast<long>(length) : -EFAULT;
    }
  }
  const long size = thread.tracee.carry_out();
  std::string text(static_cast<std::size_t>(std::max(size, 0L)), '\0');
  if (text.empty() || !thread.tracee.read(at, text.data(), text.size())) return size;
  const std::size_t bracket = text.find(":[");
  const bool is_numbered =
      text.ends_with(']') && text.find('/') == std::string::npos && bracket != std::string::npos;
  if (!is_numbered) return size;
  const std::uint64_t number = std::strtoull(text.c_str() + bracket + 2, nullptr, 10);
  text = fmt::format("{}:[{}]", text.substr(0, bracket), supervisor.files.numbers.stand_in(number));
  text.resize(std::min(text.size(), static_cast<std::size_t>(size)));
  thread.tracee.write(at, text.data(), text.size());
  return std::ssize(text);
}

// Returns the time of access (0) or of change (1) that the call sets, or nullopt if that one stays.
std::optional<Time> time_asked_for(const Supervisor& supervisor, const Thread& thread,
                                   std::size_t which) {
  const Tracee& tracee = thread.tracee;
  const Time now = time_of_day(supervisor, thread);
  const std::uint64_t at =
      tracee.argument(tracee.call() == SYS_utimensat || tracee.call() == SYS_futimesat ? 2 : 1);
  if (at == 0) return now;
  if (tracee.call() == SYS_utime)
    return tracee.value<std::array<time_t, 2>>(at).at(which) * kSecond;
  if (tracee.call() != SYS_utimensat) {
    return duration_of(tracee.value<std::array<timeval, 2>>(at).at(which));
  }
  const timespec asked = tracee.value<std::array<timespec, 2>>(at).at(which);
  if (asked.tv_nsec == UTIME_OMIT) return {};
  return asked.tv_nsec == UTIME_NOW ? now : duration_of(asked);
}

Reply set_times(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool has_folder = tracee.call() == SYS_utimensat || tracee.call() == SYS_futimesat;
  const bool is_by_descriptor = has_folder && tracee.argument(1) == 0;
  const std::string path = is_by_descriptor
                               ? our_descriptor(thread, static_cast<int>(tracee.argument(0)))
                               : path_at(thread, 0, has_folder, true);
  const auto accessed = time_asked_for(supervisor, thread, 0);
  const auto changed = time_asked_for(supervisor, thread, 1);
  const long result = thread.tracee.carry_out();
  if (result == 0) supervisor.files.times.set_times(path, accessed, changed);
  return result;
}

// These calls stop only because they are points.
Reply set_attribute(Supervisor& /*supervisor*/, Thread& /*thread*/) {
  return Reply::kernel();
}

}  // namespace

std::span<const Call> name_calls() {
  static constexpr Call kCalls[] = {
      {SYS_rename, rename},
      {SYS_renameat, rename},
      {SYS_renameat2, rename},
      {SYS_mkdir, make_folder<false>},
      {SYS_mkdirat, make_folder<true>},
      {SYS_rmdir, change_name<0, false>},
      {SYS_unlink, change_name<0, false>},
      {SYS_unlinkat, change_name<0, true>},
      {SYS_link, change_name<1, false>},
      {SYS_linkat, link_at},
      {SYS_symlink, change_name<1, false>},
      {SYS_symlinkat, change_name<1, true>},
      {SYS_mknod, change_name<0, false>},
      {SYS_mknodat, change_name<0, true>},
      {SYS_readlink, read_link<false>},
      {SYS_readlinkat, read_link<true>},
      {SYS_utime, set_times},
      {SYS_utimes, set_times},
      {SYS_futimesat, set_times},
      {SYS_utimensat, set_times},
      {SYS_chmod, set_attribute},
      {SYS_fchmod, set_attribute},
      {SYS_fchmodat, set_attribute},
      {SYS_setxattr, set_attribute},
      {SYS_lsetxattr, set_attribute},
      {SYS_fsetxattr, set_attribute},
      {SYS_removexattr, set_attribute},
      {SYS_lremovexattr, set_attribute},
      {SYS_fremovexattr, set_attribute},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
