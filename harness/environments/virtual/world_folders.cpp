#include "harness/environments/virtual/world_folders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <link.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/network_interface.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/files/host_files.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kNotMounted = "the world's files cannot be mounted again";

// Covers the folders in which programs look for the limits of their container, and for the number
// of processors and the size of memory.
Result<void> hide_limits() {
  for (const char* folder :
       {"/sys/fs/cgroup", "/sys/devices/system/cpu", "/sys/devices/system/node"}) {
    if (::access(folder, F_OK) == 0 &&
        ::mount("tmpfs", folder, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") != 0) {
      return local::system_failure(fmt::format("{} cannot be replaced", folder));
    }
  }
  if (::access("/sys/devices/system/cpu", F_OK) != 0) return {};
  for (const auto& [path, text] : processor_files()) {
    std::error_code ignored;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
    std::ofstream(path) << text;
  }
  return {};
}

// Mounts constant texts over the files that describe the machine and would differ between runs.
Result<void> mount_constants(const std::string& folder) {
  // Each host has its own uptime. This one is for programs that open the files by other paths.
  const auto at_start = [](const char* path) {
    return told_of_uptime(path, HostClock::with_uptime(kMinUptime), 0).value_or("");
  };
  const std::pair<const char*, std::string> constants[] = {
      {"/proc/sys/kernel/random/boot_id", "00000000-0000-4000-a000-000000000000\n"},
      {"/proc/meminfo",
       "MemTotal:        4194304 kB\nMemFree:         3145728 kB\nMemAvailable:    3145728 kB\n"
       "Buffers:               0 kB\nCached:                0 kB\nSwapCached:            0 kB\n"
       "SwapTotal:             0 kB\nSwapFree:              0 kB\n"},
      {"/proc/loadavg", "0.00 0.00 0.00 1/10 10\n"},
      {"/proc/uptime", at_start("/proc/uptime")},
      {"/proc/stat", at_start("/proc/stat")}};
  int number = 0;
  for (const auto& [theirs, text] : constants) {
    if (::access(theirs, F_OK) != 0) continue;
    const std::string ours = fmt::format("{}/.constant-{}", folder, ++number);
    std::ofstream(ours) << text;
    if (::mount(ours.c_str(), theirs, nullptr, MS_BIND, nullptr) != 0) {
      return local::system_failure(fmt::format("{} cannot be replaced", theirs));
    }
  }
  // Shared memory of programs is theirs.
  if (::mount("tmpfs", kSharedMemory, "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") != 0) {
    return local::system_failure(kSharedMemory);
  }
  return {};
}

FileDescriptor hold_folder(const std::string& path) {
  return FileDescriptor(::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
}

// Shows the folder, which other mounts may hide by now, at `place`.
bool show_folder(const FileDescriptor& folder, const char* place, mode_t mode) {
  const std::string source = fmt::format("/proc/self/fd/{}", folder.get());
  return (::mkdir(place, mode) == 0 || errno == EEXIST) &&
         ::mount(source.c_str(), place, nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

std::string home_on_machine() {
  const char* const home = std::getenv("HOME");
  std::error_code ignored;
  return std::filesystem::weakly_canonical(home == nullptr ? "" : home, ignored);
}

bool is_hidden_by_world(const std::string& path) {
  return (path + "/").starts_with(std::string(local::kDataDirectory) + "/");
}

// The world starts this program again, which then needs its libraries.
bool are_own_libraries_hidden() {
  const auto is_hidden = [](dl_phdr_info* library, std::size_t /*size*/, void* /*data*/) {
    return is_hidden_by_world(library->dlpi_name) ? 1 : 0;
  };
  return ::dl_iterate_phdr(is_hidden, nullptr) != 0;
}

// The host's folders are opened first, since they may be below its own /mnt.
Result<void> with_folders_of_host(const std::string& directory,
                                  const std::function<Result<void>()>& mount_ours) {
  const FileDescriptor of_run = hold_folder(directory);
  if (!of_run.is_open()) return local::system_failure(directory);
  const std::string home = home_on_machine();
  const FileDescriptor own_home = hold_folder(is_hidden_by_world(home) ? home : "");
  if (auto done = mount_ours(); !done) return done;
  if (!show_folder(of_run, kRunDirectory, 0700)) return local::system_failure(kRunDirectory);
  (void)show_folder(own_home, kHome, 0700);  // It is empty otherwise, until show_home().
  return {};
}

Result<void> mount_new(int nodes) {
  auto done = local::mount_proc();
  // Nobody is to find addresses that no program can use.
  std::ofstream("/proc/sys/net/ipv6/conf/all/disable_ipv6") << 1;
  if (!done) return done;
  if (const auto data = local::mount_data(); !data) return data.error();
  done = mount_constants(local::kDataDirectory);
  if (done) done = hide_limits();
  if (done) done = local::NetworkInterface("lo").set_up();  // to be seen; packets are ours
  if (!done) return done;
  if (::mkdir(kScratch, 0700) != 0 ||
      ::mount("tmpfs", kScratch, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0700") != 0) {
    return local::system_failure(kScratch);
  }
  for (NodeId host = kClients; host < nodes; ++host) {
    const std::string data = local::node_directory(host);
    const std::string assertions = kScratch + data.substr(data.rfind('/'));
    for (const std::string& folder : {data, temporary_directory(host), assertions}) {
      if (::mkdir(folder.c_str(), 0700) != 0) return local::system_failure(folder);
    }
    ::chmod(temporary_directory(host).c_str(), 01777);
  }
  return {};
}

// The place of a process among mounts. Entering a namespace changes the root and the directory.
struct MountView {
  explicit MountView(const std::string& process)
      : space(must_open(::open((process + "/ns/mnt").c_str(), O_RDONLY | O_CLOEXEC), kNotMounted)),
        root(hold_folder(process + "/root")),
        directory(hold_folder(process + "/cwd")) {}

  void enter() const {
    must(::setns(space.get(), CLONE_NEWNS), kNotMounted);
    must(::fchdir(root.get()) != 0 || ::chroot(".") != 0 ? -1 : ::fchdir(directory.get()),
         kNotMounted);
  }

  const FileDescriptor space;
  const FileDescriptor root;
  const FileDescriptor directory;
};

}  // namespace

std::string temporary_directory(NodeId host) {
  return local::node_directory(host) + ".tmp";
}

Result<local::FileView> make_folders(int nodes, const std::string& directory,
                                     local::HostFolders folders,
                                     std::map<std::string, FileDescriptor> images) {
  if (are_own_libraries_hidden()) {
    return Error{
        fmt::format("Faultline is below {}, which the nodes' data hides; move it elsewhere",
                    local::kDataDirectory)};
  }
  const auto mounted = with_folders_of_host(directory, [nodes] { return mount_new(nodes); });
  if (!mounted) return mounted.error();
  folders.shared.insert(folders.shared.end(), {kScratch, kSharedMemory, kRunDirectory});
  local::FileView view;
  view.add_folders(std::move(images));
  if (const auto entered = view.enter(folders, true); !entered) {
    fmt::print(stderr, "note: {}\n", entered.error().message);
  }
  show_home();
  return view;
}

bool is_in_memory_of_world(dev_t device) {
  return std::ranges::any_of(kFileSystems, [device](const char* place) {
    struct stat about {};
    return ::stat(place, &about) == 0 && about.st_dev == device;
  });
}

void show_home() {
  const std::string home = home_on_machine();
  if (!is_hidden_by_world(home)) (void)show_folder(hold_folder(home), kHome, 0700);
}

bool mount_temporary(const OwnTemporary& temporary) {
  std::map<std::string, FileDescriptor> kept;
  for (const std::string& path : temporary.kept) kept[path] = hold_folder(path);
  if (::mount(temporary.folder.c_str(), "/tmp", nullptr, MS_BIND, nullptr) != 0) return false;
  return std::ranges::all_of(kept, [](const auto& entry) {
    return !entry.second.is_open() || show_folder(entry.second, entry.first.c_str(), 0755);
  });
}

FileDescriptor clone_mount(const std::string& path, bool with_those_below) {
  constexpr unsigned kClone = 1;           // OPEN_TREE_CLONE
  constexpr unsigned kRecursive = 0x8000;  // AT_RECURSIVE
  const unsigned flags = kClone | O_CLOEXEC | (with_those_below ? kRecursive : 0);
  return must_open(::syscall(SYS_open_tree, AT_FDCWD, path.c_str(), flags), kNotMounted);
}

void replace_file_systems(const std::string& directory, const std::function<void()>& mount_others) {
  for (const char* place : {local::kDataDirectory, kSharedMemory}) {
    must(::umount2(place, MNT_DETACH), kNotMounted);
  }
  require(with_folders_of_host(directory, [&] {
    mount_others();
    return Result<void>();
  }));
}

void show_file_systems_to(const Process& process) {
  const Process& program = *process.program;
  const FileDescriptor view = clone_mount("/", true);
  const MountView ours("/proc/self");
  MountView(fmt::format("/proc/{}", process.number)).enter();
  require(local::replace_root(view));
  const bool is_shown = program.root ? program.root->enter() : mount_temporary(program.temporary);
  must(is_shown ? 0 : -1, kNotMounted);
  ours.enter();
}

}  // namespace faultline::virtual_time
