#include "harness/environments/virtual/points/file_call.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <filesystem>

#include "harness/core/point_table.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

std::string target_of_link(const std::string& link) {
  constexpr std::string_view kDeleted = " (deleted)";
  std::error_code ignored;
  std::string path = std::filesystem::read_symlink(link, ignored);
  if (path.ends_with(kDeleted)) path.resize(path.size() - kDeleted.size());
  return path;
}

// Returns the name that points have for a file in the node's directory or on one of its volumes.
std::optional<std::string> name_in_data(const Thread& thread, const std::string& path) {
  const std::string folder = local::node_directory(thread.process->host->node) + "/";
  if ((path + "/").starts_with(folder))
    return path.size() > folder.size() ? path.substr(folder.size()) : ".";
  const HostRoot* const root = thread.process->root.get();
  return root != nullptr && root->volume_of(path) != nullptr ? std::optional(path) : std::nullopt;
}

// Pipes, devices, the node's output, its assertions and Python's bytecode are not a server's data.
bool may_hold_data(const std::string& path) {
  for (const char* folder : {"/proc", "/sys", "/dev", kRunDirectory, kScratch}) {
    if (is_at_or_below(path, folder)) return is_at_or_below(path, kSharedMemory);
  }
  return path.starts_with('/') && !path.starts_with("/memfd:") &&
         path.find("/__pycache__") == std::string::npos;
}

// Outside the node's data, only changes count. We find the file or its folder at `ours`.
std::optional<FileCall> on_other_file(PointCall call, const std::string& path,
                                      const std::string& ours) {
  struct stat about {};
  struct stat disk {};
  if (call == PointCall::open || !may_hold_data(path) || ::stat(ours.c_str(), &about) != 0 ||
      !(S_ISREG(about.st_mode) || S_ISDIR(about.st_mode))) {
    return std::nullopt;
  }
  const bool is_on_disk = ::stat(local::kDataDirectory, &disk) == 0 && disk.st_dev == about.st_dev;
  return FileCall{.call = call, .path = path, .obstacle = is_on_disk ? nullptr : kOffDisk};
}

std::optional<FileCall> on_descriptor(const Thread& thread, PointCall call, std::uint64_t number) {
  const auto descriptor = static_cast<int>(number);
  if (thread.process->file(descriptor)) return std::nullopt;
  const std::string ours = our_descriptor(thread, descriptor);
  const std::string path = target_of_link(ours);
  if (const auto name = name_in_data(thread, path)) return FileCall{call, *name};
  return on_other_file(call, path, ours);
}

// Returns the absolute path that a call names. Its argument `first` is a path, or a folder that is
// followed by a path.
std::string named_path(const Thread& thread, bool has_folder, int first) {
  const Tracee& tracee = thread.tracee;
  std::filesystem::path path = tracee.text(tracee.argument(first + (has_folder ? 1 : 0)));
  const int folder = has_folder ? static_cast<int>(tracee.argument(first)) : AT_FDCWD;
  if (thread.process->root) return path_in_image(thread, folder, path, false);
  if (path.is_relative()) {
    const std::string link = folder == AT_FDCWD ? fmt::format("/proc/{}/cwd", tracee.tid())
                                                : our_descriptor(thread, folder);
    path = target_of_link(link) / path;
  }
  std::string normal = path.lexically_normal();
  if (normal.ends_with('/')) normal.pop_back();
  return normal;
}

// A call on a name that is not there changes nothing, unless it makes that name.
std::optional<FileCall> on_name(const Thread& thread, bool has_folder,
                                std::optional<PointCall> if_there,
                                std::optional<PointCall> if_not = std::nullopt, int first = 0) {
  const std::string path = named_path(thread, has_folder, first);
  const std::optional<std::string> name = name_in_data(thread, path);
  if (!name && if_there == PointCall::open && !if_not) return std::nullopt;
  const std::string ours = our_path(thread, AT_FDCWD, path, true);
  const std::optional<PointCall> call = ::access(ours.c_str(), F_OK) == 0 ? if_there : if_not;
  if (!call) return std::nullopt;
  if (name) return FileCall{*call, *name};
  return on_other_file(*call, path, ours.substr(0, ours.rfind('/') + 1));
}

std::optional<FileCall> in_context(const char* context, std::optional<FileCall> call) {
  if (call) call->context = context;
  return call;
}

std::optional<FileCall> without_point(const char* context, std::optional<FileCall> call) {
  if (call && call->obstacle == nullptr) call->obstacle = kNoPoint;
  return in_context(context, std::move(call));
}

// The call makes a name for something other than a new file or folder.
std::optional<FileCall> on_new(const char* kind, const Thread& thread, bool has_folder, int first) {
  return in_context(kind, on_name(thread, has_folder, std::nullopt, PointCall::create, first));
}

// Returns nullopt unless the call changes the attributes of a file. With a null or empty path, a
// call such as utimensat() means the file of its descriptor.
std::optional<FileCall> on_attributes(const Thread& thread) {
  const auto by_name = [&thread](const char* what, bool has_folder) {
    return in_context(what, on_name(thread, has_folder, PointCall::setattr));
  };
  const auto by_descriptor = [&thread](const char* what) {
    return in_context(what, on_descriptor(thread, PointCall::setattr, thread.tracee.argument(0)));
  };
  switch (thread.tracee.call()) {
    case SYS_chmod: return by_name("mode", false);
    case SYS_fchmodat: return by_name("mode", true);
    case SYS_fchmod: return by_descriptor("mode");
    case SYS_chown:
    case SYS_lchown: return by_name("owner", false);
    case SYS_fchownat: return by_name("owner", true);
    case SYS_fchown: return by_descriptor("owner");
    case SYS_setxattr:
    case SYS_lsetxattr:
    case SYS_removexattr:
    case SYS_lremovexattr: return by_name("xattr", false);
    case SYS_fsetxattr:
    case SYS_fremovexattr: return by_descriptor("xattr");
    case SYS_utime:
    case SYS_utimes: return by_name("times", false);
    case SYS_futimesat:
    case SYS_utimensat: return by_name("times", true);
    default: return std::nullopt;
  }
}

// No system call shows when a program writes to its mapping, so this one stands for those writes.
std::optional<FileCall> on_mapping(const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if ((tracee.argument(2) & PROT_WRITE) == 0 ||
      (tracee.argument(3) & (MAP_SHARED | MAP_ANONYMOUS)) != MAP_SHARED) {
    return std::nullopt;
  }
  return without_point("mapped", on_descriptor(thread, PointCall::write, tracee.argument(4)));
}

std::optional<FileCall> on_opening(const Thread& thread, bool has_folder, std::uint64_t flags) {
  const bool empties = (flags & O_TRUNC) != 0 && (flags & O_ACCMODE) != O_RDONLY;
  return on_name(thread, has_folder, empties ? PointCall::truncate : PointCall::open,
                 (flags & O_CREAT) != 0 ? std::optional(PointCall::create) : std::nullopt);
}

iocb first_request(const Tracee& tracee) {
  return tracee.value<iocb>(tracee.value<std::uint64_t>(tracee.argument(2)));
}

std::optional<FileCall> on_submitted(const Thread& thread) {
  const iocb request = first_request(thread.tracee);
  if (!write_of(thread, request) || thread.tracee.argument(1) == 0) return std::nullopt;
  return on_descriptor(thread, PointCall::write, request.aio_fildes);
}

}  // namespace

std::optional<FileCall> file_call_of(const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  switch (tracee.call()) {
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2:
    case SYS_sendfile: return on_descriptor(thread, PointCall::write, tracee.argument(0));
    case SYS_splice:
    case SYS_copy_file_range: return on_descriptor(thread, PointCall::write, tracee.argument(2));
    case SYS_io_submit: return on_submitted(thread);
    case SYS_fsync:
    case SYS_fdatasync: return on_descriptor(thread, PointCall::sync, tracee.argument(0));
    case SYS_msync:
      if ((tracee.argument(2) & MS_SYNC) == 0) return std::nullopt;
      return FileCall{PointCall::sync, "(mapping)"};
    case SYS_ftruncate: return on_descriptor(thread, PointCall::truncate, tracee.argument(0));
    case SYS_fallocate: return on_descriptor(thread, PointCall::create, tracee.argument(0));
    case SYS_truncate: return on_name(thread, false, PointCall::truncate);
    case SYS_open: return on_opening(thread, false, tracee.argument(1));
    case SYS_openat: return on_opening(thread, true, tracee.argument(2));
    case SYS_creat: return on_opening(thread, false, O_WRONLY | O_CREAT | O_TRUNC);
    case SYS_mkdir: return on_name(thread, false, std::nullopt, PointCall::create);
    case SYS_mkdirat: return on_name(thread, true, std::nullopt, PointCall::create);
    case SYS_link:
    case SYS_symlink: return on_new("link", thread, false, 1);
    case SYS_linkat: return on_new("link", thread, true, 2);
    case SYS_symlinkat: return on_new("link", thread, true, 1);
    case SYS_mknod: return on_new("special", thread, false, 0);
    case SYS_mknodat: return on_new("special", thread, true, 0);
    case SYS_rename: return on_name(thread, false, PointCall::rename);
    case SYS_renameat:
    case SYS_renameat2: return on_name(thread, true, PointCall::rename);
    case SYS_unlink:
    case SYS_rmdir: return on_name(thread, false, PointCall::unlink);
    case SYS_unlinkat: return on_name(thread, true, PointCall::unlink);
    case SYS_mmap: return on_mapping(thread);
    case SYS_syncfs:
      return without_point("syncfs", on_descriptor(thread, PointCall::sync, tracee.argument(0)));
    default: return on_attributes(thread);
  }
}

std::string callers_of(const Thread& thread) {
  constexpr std::uint64_t kMaxFrames = 12;  // About half of them belong to Go's library.
  if (thread.process->image.monitor.end == 0) return "";
  std::uint64_t hash = 0;
  std::uint64_t frame = thread.tracee.regs.rbp;
  std::array<std::uint64_t, 2> link{};
  std::array<char, kPage> page{};  // Most frames share it, and each reading costs a system call.
  for (std::uint64_t i = 0, begin = 0; i < kMaxFrames && frame != 0; ++i) {
    if (begin == 0 || frame + sizeof link > (begin | (kPage - 1)) + 1) {
      const bool is_read = thread.tracee.read(frame, page.data(), kPage - frame % kPage);
      begin = is_read && frame % kPage <= kPage - sizeof link ? frame : 0;
    }
    if (begin != 0) std::memcpy(link.data(), page.data() + (frame - begin), sizeof link);
    const auto [outer, back] = begin != 0 ? link : thread.tracee.value<decltype(link)>(frame);
    hash = (hash ^ back) * 0x9e3779b97f4a7c15;
    frame = outer > frame ? outer : 0;
  }
  return fmt::format("{:04x}", hash >> 48);
}

bool needs_space(const Supervisor& supervisor, const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  std::optional<FileWrite> write;
  switch (tracee.call()) {
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2: write = write_of(thread); break;
    case SYS_io_submit: write = write_of(thread, first_request(tracee)); break;
    case SYS_sendfile: write = {descriptor_of(thread), tracee.argument(3)}; break;
    case SYS_splice:
    case SYS_copy_file_range:
      write = {static_cast<int>(tracee.argument(2)), tracee.argument(4)};
      if (tracee.argument(3) != 0) write->offset = tracee.value<off_t>(tracee.argument(3));
      break;
    case SYS_fallocate:
      if ((tracee.argument(1) & FALLOC_FL_PUNCH_HOLE) != 0) return false;
      write = {descriptor_of(thread), tracee.argument(3), static_cast<off_t>(tracee.argument(2))};
      break;
    default: break;
  }
  return !write ||
         supervisor.files.disk.needs_space(thread, write->descriptor, write->size, write->offset);
}

Reply fail_call(Supervisor& supervisor, Thread& thread, int error) {
  const long call = thread.tracee.call();
  if (call == SYS_fsync || call == SYS_fdatasync) {
    supervisor.files.disk.begin_sync(thread, descriptor_of(thread));
    return fail_sync(supervisor, thread, descriptor_of(thread), error);
  }
  if (call != SYS_msync) return -error;
  supervisor.files.disk.begin_sync_of_memory(thread, thread.tracee.argument(0),
                                             thread.tracee.argument(1));
  return fail_sync(supervisor, thread, -1, error);
}

std::optional<Reply> write_half(Supervisor& supervisor, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const long call = tracee.call();
  const bool has_offset = call == SYS_pwrite64 || call == SYS_pwritev;
  Pieces pieces;
  if (call == SYS_write || call == SYS_pwrite64)
    pieces = {{tracee.argument(1), tracee.argument(2)}};
  if (call == SYS_writev || call == SYS_pwritev) {
    pieces = pieces_at(thread, tracee.argument(1), tracee.argument(2));
  }
  if (pieces.empty()) return std::nullopt;
  const std::uint64_t size = std::min<std::uint64_t>(pieces.front().size, size_of(pieces) / 2);
  if (size == 0) return std::nullopt;
  const std::uint64_t offset = tracee.argument(3);
  const long refused =
      begin_write(supervisor, thread, static_cast<int>(tracee.argument(0)), size,
                  has_offset ? std::optional(static_cast<off_t>(offset)) : std::nullopt);
  if (refused != 0) return refused;
  return tracee.carry_out(has_offset ? SYS_pwrite64 : SYS_write,
                          {tracee.argument(0), pieces.front().address, size, offset});
}

}  // namespace faultline::virtual_time
