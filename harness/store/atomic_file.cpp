#include "harness/store/atomic_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <system_error>
#include <utility>

namespace faultline {
namespace {

namespace fs = std::filesystem;

Error in_the_way(const fs::path& path) {
  return Error{fmt::format("{}: it exists, and is not overwritten", path.string())};
}

// Not every file system can rename without replacing; then there is a moment between look and leap.
int rename_to_new(const fs::path& from, const fs::path& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return 0;
  if (errno != EINVAL && errno != ENOSYS) return errno;
  std::error_code ignored;
  if (fs::exists(fs::symlink_status(to, ignored))) return EEXIST;
  return ::rename(from.c_str(), to.c_str()) == 0 ? 0 : errno;
}

// Otherwise a power failure could keep the new name and lose the content. Some file systems cannot
// sync, and a file is still better than none there.
int sync_data(const FileDescriptor& file) {
  return ::fdatasync(file.get()) == 0 || errno == EINVAL || errno == ENOSYS ? 0 : errno;
}

}  // namespace

Error file_failure(const fs::path& path, std::string_view what, int error) {
  return Error{fmt::format("{}: cannot {} it: {}", path.string(), what, std::strerror(error))};
}

Result<AtomicFile> AtomicFile::create(const fs::path& path, Existing existing) {
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  error.clear();  // whatever is in the way of looking is in the way of creating, too
  if (fs::exists(status)) {
    if (existing == Existing::refuse) return in_the_way(path);
    if (!fs::is_regular_file(status)) {
      return Error{path.string() + ": cannot replace it: it is not a regular file"};
    }
  }
  // A link stays one: what it leads to is replaced.
  AtomicFile file(fs::exists(status) ? fs::canonical(path, error) : path, existing);
  if (error) return file_failure(path, "replace", error.value());
  // A process in another container may have our id, and may have been killed while it wrote.
  for (int taken = 1;; ++taken) {
    file.file_ = FileDescriptor(
        ::open(file.temporary_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (file.file_.is_open() || errno != EEXIST) break;
    file.temporary_ = fmt::format("{}.{}-{}.tmp", file.path_.string(), ::getpid(), taken);
  }
  if (!file.file_.is_open()) return file_failure(path, "create", errno);
  return file;
}

AtomicFile::AtomicFile(fs::path path, Existing existing)
    : path_(std::move(path)), temporary_(path_), existing_(existing) {
  temporary_ += fmt::format(".{}.tmp", ::getpid());
}

AtomicFile::~AtomicFile() {
  if (file_.is_open()) ::unlink(temporary_.c_str());
}

Result<void> AtomicFile::write(std::string_view text) {
  const int error = file_.write(text);
  if (error != 0) return file_failure(path_, "write", error);
  return {};
}

Result<void> AtomicFile::commit() {
  int error = sync_data(file_);
  if (::close(file_.release()) != 0 && error == 0) error = errno;
  if (error == 0 && existing_ == Existing::refuse) {
    error = rename_to_new(temporary_, path_);
  } else if (error == 0 && ::rename(temporary_.c_str(), path_.c_str()) != 0) {
    error = errno;
  }
  if (error == 0) return {};
  ::unlink(temporary_.c_str());
  if (error == EEXIST) return in_the_way(path_);
  return file_failure(path_, "write", error);
}

Result<void> rename_synced(const fs::path& from, const fs::path& to) {
  const FileDescriptor file(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  int error = file.is_open() ? sync_data(file) : errno;
  if (error == 0 && ::rename(from.c_str(), to.c_str()) != 0) error = errno;
  if (error != 0) return file_failure(to, "write", error);
  return {};
}

Result<void> replace_file(const fs::path& path, std::string_view text) {
  auto file = AtomicFile::create(path, AtomicFile::Existing::replace);
  if (!file) return file.error();
  if (Result<void> written = file->write(text); !written) return written;
  return file->commit();
}

}  // namespace faultline
