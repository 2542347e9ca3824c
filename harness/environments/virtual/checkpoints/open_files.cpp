#include "harness/environments/virtual/checkpoints/open_files.hpp"

#include <dirent.h>
#include <fmt/format.h>
#include <linux/kcmp.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline::virtual_time {
namespace {

// Returns the position after each name that a listing of the folder has from `start` on.
std::vector<off_t> positions_in(const std::string& folder, off_t start) {
  const std::unique_ptr<DIR, int (*)(DIR*)> names(::opendir(folder.c_str()), ::closedir);
  std::vector<off_t> positions;
  if (!names) return positions;
  ::seekdir(names.get(), start);
  while (const dirent* const entry = ::readdir(names.get())) positions.push_back(entry->d_off);
  return positions;
}

bool is_inode(const std::string& path, const Inode& inode) {
  struct stat about {};
  return ::lstat(path.c_str(), &about) == 0 && Inode{about.st_dev, about.st_ino} == inode;
}

bool is_of_run(std::string_view path) {
  return (std::string(path) + "/").starts_with(std::string(kRunDirectory) + "/");
}

}  // namespace

std::string OpenFiles::OpenFile::in_proc(const char* entry) const {
  return fmt::format("/proc/{}/{}", holder == 0 ? ::getpid() : holder, entry);
}

std::string OpenFiles::OpenFile::link() const {
  return fmt::format("{}/{}", in_proc("fd"), number);
}

// A lock reads "lock: 1: POSIX ADVISORY WRITE 17 00:2a:9 0 EOF", and a watch
// "inotify wd:1 ino:9 sdev:2a mask:2 ...", where the kernel has 20 bits for a minor number.
void OpenFiles::read_details(OpenFile& file, SavedDescriptor& descriptor) {
  std::ifstream details(fmt::format("{}/{}", file.in_proc("fdinfo"), file.number));
  for (std::string line; std::getline(details, line);) {
    std::istringstream words(line);
    std::string name;
    words >> name;
    if (name == "pos:") words >> file.position;
    if (name == "flags:") words >> std::oct >> file.flags;
    if (name == "inotify") {
      const auto next = [&words] {
        std::uint64_t value = 0;
        words.ignore(16, ':') >> std::hex >> value;
        return value;
      };
      Watch& watch = file.watches[static_cast<int>(next())];
      watch.inode.number = next();
      const auto device = static_cast<unsigned>(next());
      watch.inode.device = ::makedev(device >> 20, device & 0xfffff);
      watch.events = static_cast<std::uint32_t>(next());
    }
    if (name != "lock:") continue;
    std::string ignored;
    std::string kind;
    std::string access;
    std::string end;
    struct flock lock {};
    words >> ignored >> kind >> ignored >> access >> ignored >> ignored >> lock.l_start >> end;
    lock.l_type = access == "WRITE" ? F_WRLCK : F_RDLCK;
    lock.l_len = end == "EOF" ? 0 : std::stoll(end) - lock.l_start + 1;
    if (kind == "FLOCK") file.whole_lock = access == "WRITE" ? LOCK_EX : LOCK_SH;
    if (kind == "OFDLCK") file.locks.push_back(lock);
    if (kind == "POSIX") descriptor.locks.push_back(lock);
  }
  descriptor.closes_at_exec = (file.flags & O_CLOEXEC) != 0;
  if (file.is_folder && file.position != 0) {
    file.position = -1 - std::ssize(positions_in(file.link(), file.position));
  }
}

std::vector<SavedDescriptor> OpenFiles::look_at(const Process* process) {
  constexpr std::string_view kDeleted = " (deleted)";
  OpenFile blank;
  blank.holder = process == nullptr ? 0 : process->number;
  std::vector<SavedDescriptor> descriptors;
  for (const int number : numbers_in(blank.in_proc("fd").c_str())) {
    if (process == nullptr && number <= STDERR_FILENO) continue;
    OpenFile file = blank;
    file.number = number;
    if (const auto ours = process == nullptr ? nullptr : process->file(number)) {
      file.watcher = dynamic_cast<ChangeFile*>(ours.get());
      const auto* const other = dynamic_cast<const ProcessFile*>(ours.get());
      if (other != nullptr && !other->process().ended) file.process = other->process().number;
      if (file.watcher == nullptr && file.process == 0) continue;
      if (file.watcher != nullptr)
        (void)file.watcher->unread();  // It takes the kernel's events over.
    } else {
      struct stat about {};
      if (::stat(file.link().c_str(), &about) != 0) continue;  // It was open for this listing.
      file.path = std::filesystem::read_symlink(file.link());
      if (!file.path.starts_with('/') || S_ISCHR(about.st_mode)) continue;
      file.inode = {about.st_dev, about.st_ino};
      // The position that a program of an image has in a listing holds in any copy of the folder.
      file.is_folder = S_ISDIR(about.st_mode) && (process == nullptr || !process->root);
      file.has_name = about.st_nlink > 0;
      if (file.path.ends_with(kDeleted)) file.path.resize(file.path.size() - kDeleted.size());
    }
    SavedDescriptor descriptor{number};
    read_details(file, descriptor);
    descriptor.file = index_of(std::move(file));
    descriptors.push_back(std::move(descriptor));
  }
  return descriptors;
}

std::size_t OpenFiles::index_of(OpenFile file) {
  const auto process = [](const OpenFile& one) {
    return one.holder == 0 ? ::getpid() : one.holder;
  };
  for (std::size_t i = 0; i < files_.size(); ++i) {
    const OpenFile& known = files_[i];
    if (known.inode != file.inode || known.position != file.position) continue;
    const long order =
        ::syscall(SYS_kcmp, process(known), process(file), KCMP_FILE, known.number, file.number);
    if (must(order, "open files cannot be compared (kcmp)") == 0) return i;
  }
  files_.push_back(std::move(file));
  return files_.size() - 1;
}

void OpenFiles::keep_in(SavedFiles& files) const {
  for (const OpenFile& file : files_) {
    if (file.path.empty() || (is_of_run(file.path) && file.has_name)) continue;
    if (files.covers(file.inode.device)) {
      files.keep_open(file.inode, file.link());
      continue;
    }
    const bool is_named = is_inode(file.in_proc("root") + file.path, file.inode);
    if (files.is_in_view(file.inode.device) && is_named) continue;
    const bool is_locked = file.whole_lock != 0 || !file.locks.empty();
    if (is_locked || (file.flags & O_ACCMODE) != O_RDONLY) {
      throw std::runtime_error(
          fmt::format("a program {} {}, which is shared with the machine or was removed",
                      is_locked ? "locks" : "writes to", file.path));
    }
  }
}

bool OpenFiles::is_written(const Inode& inode) const {
  return std::ranges::any_of(files_, [&](const OpenFile& file) {
    return file.inode == inode && (file.flags & O_ACCMODE) != O_RDONLY;
  });
}

// The holder's own path is preferred, since points are named by it.
FileDescriptor OpenFiles::open(const OpenFile& file, const SavedFiles& files) {
  if (file.watcher != nullptr)
    return must_open(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC), "inotify");
  if (file.process != 0) {
    return must_open(::syscall(SYS_pidfd_open, file.process, file.flags & O_NONBLOCK),
                     "pidfd_open");
  }
  constexpr int kOnce = O_TMPFILE | O_NOFOLLOW;
  const auto open_at = [&](const std::string& path) {
    const bool is_held = (file.flags & O_PATH) != 0 && !path.starts_with("/proc/self/fd/");
    const int flags = (file.flags & ~kOnce) | O_CLOEXEC;
    return FileDescriptor(
        ::open(path.c_str(), is_held && path != file.link() ? flags | O_NOFOLLOW : flags));
  };
  const auto open_surely = [&](const std::string& path) {
    return must_open(open_at(path).release(), file.path + " cannot be opened again");
  };
  const std::string own = file.in_proc("root") + file.path;
  if (file.path.starts_with("/proc/") && !files.covers(file.inode.device)) return open_at(own);
  if (is_of_run(file.path) && file.has_name) {  // An image has no folder of the run.
    return open_surely(::access(own.c_str(), F_OK) == 0 ? own : file.path);
  }
  if (!files.covers(file.inode.device)) {
    if (file.holder == 0) return {};  // The supervisor holds the machine's own root.
    return open_surely(is_inode(own, files.moves().of(file.inode)) ? own : file.link());
  }
  const std::string copy = files.path_of(file.inode);
  if (is_inode(own, files.copy_of(file.inode))) return open_surely(own);
  // A file that has lost its name gets it back for a moment, if no other one has taken it.
  if (file.holder == 0 || ::link((file.in_proc("root") + copy).c_str(), own.c_str()) != 0) {
    return open_surely(copy);
  }
  FileDescriptor opened = open_surely(own);
  ::unlink(own.c_str());
  return opened;
}

std::vector<FileDescriptor> OpenFiles::open_again(const SavedFiles& files) const {
  constexpr const char* kNotLocked = "a file cannot be locked again";
  std::vector<FileDescriptor> all;
  for (const OpenFile& file : files_) {
    const int opened = all.emplace_back(open(file, files)).get();
    if (opened < 0) continue;
    off_t position = file.position;
    if (file.is_folder && position < 0) {
      const auto positions = positions_in(fmt::format("/proc/self/fd/{}", opened), 0);
      const off_t last_read = std::ssize(positions) + position;
      position = last_read < 0 ? 0 : positions[static_cast<std::size_t>(last_read)];
    }
    if (position != 0) must(::lseek(opened, position, SEEK_SET), file.path);
    if (file.whole_lock != 0) must(::flock(opened, file.whole_lock | LOCK_NB), kNotLocked);
    for (const struct flock& lock : file.locks) {
      must(::fcntl(opened, F_OFD_SETLK, &lock), kNotLocked);
    }
  }
  return all;
}

// The kernel counts watches up, so those that were removed are added and removed again.
void OpenFiles::watch_again(const SavedFiles& files,
                            const std::vector<FileDescriptor>& opened) const {
  for (std::size_t i = 0; i < files_.size(); ++i) {
    const OpenFile& file = files_[i];
    if (file.watcher == nullptr) continue;
    const int kernels = opened[i].get();
    for (const auto& [number, named] : file.watcher->watched) {
      const auto found = file.watches.find(number);
      if (found == file.watches.end()) {
        ::inotify_rm_watch(kernels, ::inotify_add_watch(kernels, "/proc/version", IN_MODIFY));
        continue;
      }
      const Watch& watch = found->second;
      const std::string path =
          files.has(watch.inode) ? files.path_of(watch.inode) : file.in_proc("root") + named;
      const int added = ::inotify_add_watch(kernels, path.c_str(), watch.events);
      must(added == number ? 0 : -1, named + " cannot be watched again");
    }
    file.watcher->replace(must_open(::fcntl(kernels, F_DUPFD_CLOEXEC, 0), "inotify"));
  }
}

}  // namespace faultline::virtual_time
