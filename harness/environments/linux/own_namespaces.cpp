#include "harness/environments/linux/own_namespaces.hpp"
#include "harness/environments/linux/system_failure.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>
#include <utility>

namespace faultline::local {
namespace {

constexpr const char* kSettings = "/proc/sys";

// Some container images have no kDataDirectory, and we may not change their files. So we move to
// a root in memory that has it, with a mount for each name of the old root. A mount on "/" does
// not change what "/" means to us, but "/.." leads into it.
bool enter_root_with_data_directory() {
  namespace fs = std::filesystem;
  const auto in_new_root = [](const fs::path& path) { return "/.." + path.string(); };
  std::error_code failed;
  const fs::path directory = fs::current_path(failed);
  if (failed || ::mount("tmpfs", "/", "tmpfs", 0, "mode=0755") != 0) return false;
  for (const fs::directory_entry& entry : fs::directory_iterator("/", failed)) {
    const std::string place = in_new_root(entry.path());
    std::error_code ignored;
    if (entry.is_symlink(ignored)) {
      fs::copy_symlink(entry.path(), place, ignored);
      continue;
    }
    if (entry.is_directory(ignored)) {
      ::mkdir(place.c_str(), 0700);
    } else {
      ::mknod(place.c_str(), S_IFREG | 0600, 0);
    }
    if (::mount(entry.path().c_str(), place.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0) {
      return false;
    }
  }
  return !failed && ::mkdir(in_new_root(kDataDirectory).c_str(), 0755) == 0 &&
         ::chroot(in_new_root("/").c_str()) == 0 && ::chdir(directory.c_str()) == 0;
}

Result<void> write_map(const char* path, const std::string& text) {
  std::ofstream file(path);
  file << text << std::flush;
  if (!file) return system_failure(fmt::format("{} cannot be written", path));
  return {};
}

Obstacle refused(const std::string& why) {
  return {fmt::format("namespaces cannot be made here ({})", why),
          namespaces_remedy(kSettings, ::geteuid() == 0)};
}

}  // namespace

std::string namespaces_remedy(const std::filesystem::path& settings, bool is_root) {
  struct Setting {
    const char* name;
    const char* bad;
    const char* good;
    bool of_users;  // it does not bind root
  };
  constexpr Setting kKnown[] = {
      {"kernel.unprivileged_userns_clone", "0", "1", true},
      {"kernel.apparmor_restrict_unprivileged_userns", "1", "0", true},
      {"user.max_user_namespaces", "0", "10000", true},
      {"user.max_pid_namespaces", "0", "10000", false},
      {"user.max_mnt_namespaces", "0", "10000", false},
      {"user.max_net_namespaces", "0", "10000", false},
      {"user.max_ipc_namespaces", "0", "10000", false},
  };
  std::string wanted;
  for (const Setting& setting : kKnown) {
    if (is_root && setting.of_users) continue;
    std::string name = setting.name;
    name.replace(name.find('.'), 1, "/");
    std::string value;
    std::ifstream(settings / name) >> value;
    if (value == setting.bad) wanted += fmt::format(" {}={}", setting.name, setting.good);
  }
  if (!wanted.empty()) return "as root: sysctl" + wanted;
  return fmt::format(
      "{}in a container, allow them: docker run --cap-add SYS_ADMIN --cap-add NET_ADMIN "
      "--security-opt apparmor=unconfined",
      is_root ? "" : "run it as root; ");
}

Attempt<bool> enter_namespaces() {
  constexpr int kNamespaces = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC;
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  const bool is_root = user == 0 && ::unshare(kNamespaces) == 0;
  if (!is_root) {
    if (::unshare(CLONE_NEWUSER | kNamespaces) != 0) return refused(std::strerror(errno));
    for (const auto& [path, text] :
         {std::pair("/proc/self/setgroups", std::string("deny")),
          std::pair("/proc/self/uid_map", fmt::format("0 {} 1", user)),
          std::pair("/proc/self/gid_map", fmt::format("0 {} 1", group))}) {
      const auto written = write_map(path, text);
      if (!written) return refused(written.error().message);
    }
  }
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    if (errno != EINVAL) return refused(system_failure("mounts cannot be made private").message);
    // Mounts of ours would be seen outside of it.
    return Obstacle("namespaces cannot be made here (/ is not a mount point, so this is a chroot)",
                    "as root, before entering it: mount --bind DIR DIR");
  }
  return is_root;
}

Attempt<void> mount_data() {
  if (::access(kDataDirectory, F_OK) != 0 && !enter_root_with_data_directory()) {
    return Obstacle(system_failure(fmt::format("{} cannot be made", kDataDirectory)).message,
                    fmt::format("as root: mkdir {}", kDataDirectory));
  }
  if (::mount("tmpfs", kDataDirectory, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") == 0) return {};
  return Obstacle(
      system_failure(fmt::format("a tmpfs cannot be mounted on {}", kDataDirectory)).message,
      fmt::format("allow mounts of tmpfs on {}", kDataDirectory));
}

Result<void> mount_proc() {
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0) return {};
  return system_failure("a /proc cannot be mounted");
}

}  // namespace faultline::local
