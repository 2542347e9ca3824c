#include "harness/environments/virtual/roots/host_root.hpp"

#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>

#include "harness/environments/images/rooted_path.hpp"

namespace faultline::virtual_time {
namespace {

bool bind_part(const std::string& source, const std::string& place) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (!fs::exists(source, ignored)) fs::create_directories(source, ignored);  // as Docker does
  if (fs::is_directory(source, ignored)) {
    fs::create_directories(place, ignored);
  } else {
    fs::create_directories(fs::path(place).parent_path(), ignored);
    ::mknod(place.c_str(), S_IFREG | 0644, 0);
  }
  return ::mount(source.c_str(), place.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

// Docker's default seccomp profile refuses pivot_root. The new root is then moved on top of the
// old one, so that it covers the machine's files.
bool make_working_directory_root() {
  if (::syscall(SYS_pivot_root, ".", ".") == 0) return ::umount2(".", MNT_DETACH) == 0;
  return (errno == EPERM || errno == ENOSYS) && ::mount(".", "/", nullptr, MS_MOVE, nullptr) == 0 &&
         ::chroot(".") == 0;
}

}  // namespace

bool is_at_or_below(const std::string& path, const std::string& folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

bool HostRoot::enter() const {
  const auto place_of = [this](const std::string& path) {
    return place + images::resolve_in(place, path, images::LastLink::followed);
  };
  // Links in /proc lead to the machine's own files.
  const auto stays_inside = [&](const std::string& path) {
    const std::string found = place_of(path);
    return found != place && !is_at_or_below(found, place + "/proc");
  };
  for (const Part& part : parts) {
    if (!part.is_mounted) continue;
    if (!is_at_or_below(part.source, "/proc") && !stays_inside(part.target)) return false;
    // A link in the outer source must not lead to the machine's files.
    const std::string inner = part.source.substr(part.outer.size());
    const std::string source =
        part.outer.empty()
            ? part.source
            : part.outer + images::resolve_in(part.outer, inner, images::LastLink::followed);
    if (!bind_part(source, place_of(part.target))) return false;
  }
  if (!stays_inside(directory)) return false;
  std::error_code ignored;  // The program cannot start then.
  std::filesystem::create_directories(place_of(directory), ignored);
  constexpr unsigned long kReadOnly = MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID | MS_NODEV;
  for (const Part& part : parts) {
    if (!part.is_read_only) continue;
    if (::mount(nullptr, place_of(part.target).c_str(), nullptr, kReadOnly, nullptr) != 0) {
      return false;
    }
  }
  return ::chdir(place.c_str()) == 0 && make_working_directory_root();
}

void HostRoot::empty_memory() const {
  namespace fs = std::filesystem;
  for (const Part& part : parts) {
    if (part.kind != Part::Kind::memory) continue;
    for (const fs::path& path : std::vector<fs::path>(fs::directory_iterator(part.source), {})) {
      fs::remove_all(path);
    }
  }
}

const HostRoot::Part* HostRoot::volume_of(const std::string& path) const {
  const auto last = std::find_if(parts.rbegin(), parts.rend(), [&](const Part& part) {
    return is_at_or_below(path, part.target);
  });
  const bool is_volume = last != parts.rend() && last->kind == Part::Kind::volume;
  return is_volume && !last->is_read_only ? &*last : nullptr;
}

std::string HostRoot::shown_path(const std::string& path) const {
  for (const Part& part : parts) {
    if (part.kind != Part::Kind::volume || !is_at_or_below(path, part.source)) continue;
    return part.target + path.substr(part.source.size());
  }
  return path;
}

void drop_capabilities() {
  constexpr std::array kKept{
      CAP_CHOWN,  CAP_DAC_OVERRIDE, CAP_FOWNER,  CAP_FSETID,           CAP_KILL,
      CAP_SETGID, CAP_SETUID,       CAP_SETPCAP, CAP_NET_BIND_SERVICE, CAP_SYS_CHROOT};
  for (int capability = 0; ::prctl(PR_CAPBSET_READ, capability) >= 0; ++capability) {
    if (std::ranges::count(kKept, capability) == 0) ::prctl(PR_CAPBSET_DROP, capability);
  }
}

}  // namespace faultline::virtual_time
