#include "harness/search/engine/disk_reserve.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <system_error>

namespace faultline {
namespace {

constexpr std::uint64_t kMaxReservedBytes = std::uint64_t{64} << 20U;

std::uint64_t free_bytes_beside(const FileDescriptor& file) {
  struct statvfs disk {};
  if (::fstatvfs(file.get(), &disk) != 0) return 0;
  return std::uint64_t{disk.f_frsize} * (::geteuid() == 0 ? disk.f_bfree : disk.f_bavail);
}

}  // namespace

DiskReserve::DiskReserve(std::filesystem::path folder) {
  std::error_code ignored;
  folder = std::filesystem::absolute(folder, ignored);
  while (folder.has_relative_path() && !is_directory(folder, ignored)) {
    folder = folder.parent_path();
  }
  file_ = FileDescriptor(::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  const auto bytes = static_cast<off_t>(std::min(kMaxReservedBytes, free_bytes_beside(file_) / 2));
  if (::fallocate(file_.get(), 0, 0, bytes) != 0) file_.close();
}

void DiskReserve::release_if_needed() const {
  release_below(kMaxReservedBytes);
}

void DiskReserve::release_below(std::uint64_t free_bytes) const {
  if (free_bytes_beside(file_) >= free_bytes) return;
  [[maybe_unused]] const int done = ::ftruncate(file_.get(), 0);
}

bool DiskReserve::is_used_up() const {
  constexpr std::uint64_t kMinFreeBytes = std::uint64_t{64} << 10U;
  if (!file_.is_open()) return false;
  release_below(kMinFreeBytes);
  struct stat status {};
  return ::fstat(file_.get(), &status) == 0 && status.st_size == 0;
}

}  // namespace faultline
