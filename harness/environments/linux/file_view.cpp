#include "harness/environments/linux/file_view.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "harness/environments/linux/own_namespaces.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::local {
namespace {

// A mount on "/" does not change what "/" means to a process, but ".." leads into it. So while a
// view is built, a plain path is the machine's, and this one is the view's.
std::string in_view(const std::string& place) {
  return "/.." + place;
}

bool lies_below(std::string_view path, std::string_view folder) {
  return path.size() > folder.size() && path.starts_with(folder) &&
         (folder == "/" || path[folder.size()] == '/');
}

// Returns an empty text if there is no such file.
std::string real_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::canonical(path, ignored);
}

bool is_writable_folder(const std::string& path) {
  return ::access((path + "/.").c_str(), W_OK) == 0;
}

FileDescriptor hold_place(const std::string& path) {
  return FileDescriptor(::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
}

bool change_root(const FileDescriptor& folder) {
  return ::fchdir(folder.get()) == 0 && ::chroot(".") == 0;
}

std::set<std::filesystem::directory_entry> entries_of(const std::string& folder) {
  std::set<std::filesystem::directory_entry> entries;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(folder, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    entries.insert(*entry);
  }
  return entries;
}

// Returns the type of the file system at each mount point. A line of mountinfo reads
// "32 2 254:0 / /my\040disk rw,relatime - ext4 /dev/vda rw".
std::map<std::string, std::string> mount_points() {
  std::map<std::string, std::string> types;
  std::ifstream file("/proc/self/mountinfo");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    std::string place;
    for (int i = 0; i < 5; ++i) words >> place;
    for (std::size_t at = 0; (at = place.find('\\', at)) != std::string::npos; ++at) {
      const long code = std::strtol(place.substr(at + 1, 3).c_str(), nullptr, 8);
      place.replace(at, 4, 1, static_cast<char>(code));
    }
    std::string& type = types[place];
    while (words >> type && type != "-") continue;
    words >> type;
  }
  return types;
}

bool bind_into_view(const std::string& source, const std::string& place) {
  return ::mount(source.c_str(), in_view(place).c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

// Devices and sockets still work on such a mount.
bool make_read_only(const std::string& place) {
  constexpr unsigned kRecursive = 0x8000;                        // AT_RECURSIVE
  constexpr std::array<std::uint64_t, 4> kReadOnly{1, 0, 0, 0};  // a mount_attr
  const std::string path = in_view(place);
  return ::syscall(SYS_mount_setattr, AT_FDCWD, path.c_str(), kRecursive, &kReadOnly,
                   sizeof kReadOnly) == 0 ||
         ::mount(nullptr, path.c_str(), nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY, nullptr) == 0;
}

// The root of a layer gives the place its owner and its mode.
void make_layer_root(const std::string& path, const std::string& place) {
  struct stat about {};
  if (::stat(place.c_str(), &about) != 0 || ::mkdir(path.c_str(), 0700) != 0) return;
  [[maybe_unused]] const int owned = ::chown(path.c_str(), about.st_uid, about.st_gid);
  ::chmod(path.c_str(), about.st_mode & ALLPERMS);
}

// Only the machine's root user has the attributes by which an overlay records a renamed folder.
bool has_all_users() {
  std::uint64_t inside = 1;
  std::uint64_t outside = 1;
  std::uint64_t count = 0;
  std::ifstream map("/proc/self/uid_map");
  return !(map >> inside >> outside >> count) || count == UINT32_MAX;
}

// The new root lies on top of our present one.
Result<void> pivot_to(const FileDescriptor& root) {
  if (::fchdir(root.get()) != 0 || ::syscall(SYS_pivot_root, ".", ".") != 0 ||
      ::umount2(".", MNT_DETACH) != 0) {
    return system_failure("pivot_root");
  }
  return {};
}

// Goes back to the working directory by its path, since the one that we hold is of another tree.
class SameDirectory {
 public:
  SameDirectory() : path_(real_path(".")), held_(hold_place(".")) {}
  ~SameDirectory() {
    [[maybe_unused]] const bool is_back = ::chdir(path_.c_str()) == 0 || ::fchdir(held_.get()) == 0;
  }
  SameDirectory(const SameDirectory&) = delete;
  SameDirectory& operator=(const SameDirectory&) = delete;

 private:
  const std::string path_;
  const FileDescriptor held_;
};

}  // namespace

Result<void> FileView::enter(const HostFolders& folders, bool has_stable_numbers) {
  const SameDirectory directory;
  options_ = fmt::format("index=off,xino={}", has_stable_numbers ? "on" : "off");
  covers_ = {{"/", Cover::overlay}};
  for (const auto& [place, type] : mount_points()) {
    const bool is_of_kernel = lies_below(place, "/proc") || lies_below(place, "/sys") ||
                              (lies_below(place, "/dev") && place != "/dev/shm");
    if (!is_of_kernel) covers_[place] = type == "autofs" ? Cover::read_only : Cover::overlay;
  }
  covers_["/dev"] = covers_["/sys"] = Cover::read_only;
  covers_["/proc"] = covers_[kDataDirectory] = Cover::shared;
  for (const std::string& folder : folders.shared) {
    if (const std::string place = real_path(folder); !place.empty()) covers_[place] = Cover::shared;
  }
  if (!has_all_users()) add_writable_places(folders);
  for (const auto& [place, folder] : added_) {
    std::error_code ignored;  // It has no overlay then.
    std::filesystem::create_directories(place, ignored);
    covers_[place] = Cover::overlay;
  }

  FileDescriptor machine_root = hold_place("/");
  Result<void> done = build();
  if (done && ::chroot(in_view("/").c_str()) != 0) done = system_failure("chroot");
  if (done) {
    machine_root_ = std::move(machine_root);
    return {};
  }
  if (covers_.contains("/")) ::umount2(in_view("/").c_str(), MNT_DETACH);
  covers_.clear();
  layers_.clear();
  return Error{fmt::format(
      "nodes and clients can change the files of this machine, since an overlay cannot be mounted "
      "here ({}); an ordinary user needs Linux 5.12 or later for that",
      done.error().message)};
}

// An overlay cannot change a file, or anything below a folder, whose owner the user namespace does
// not know. So each place that matters gets an overlay of its own.
void FileView::add_writable_places(const HostFolders& folders) {
  std::vector<std::string> places = folders.sources;
  places.emplace_back(".");
  for (const char* name : {"HOME", "TMPDIR"}) {
    if (const char* const value = std::getenv(name)) places.emplace_back(value);
  }
  for (const auto& top : entries_of("/")) {
    const auto known = covers_.find(top.path());
    if (known != covers_.end() && known->second != Cover::overlay) continue;
    places.push_back(top.path());
    std::error_code ignored;
    if (top.is_symlink(ignored) || is_writable_folder(top.path())) continue;
    for (const auto& below : entries_of(top.path())) places.push_back(below.path());
  }
  const std::vector<std::string> shared = shared_folders();
  for (const std::string& path : places) {
    const std::string place = is_writable_folder(path) ? real_path(path) : "";
    if (place.empty()) continue;
    const auto holds_it = [&](const std::string& folder) { return lies_below(place, folder); };
    if (std::ranges::none_of(shared, holds_it)) covers_.emplace(place, Cover::overlay);
  }
}

// Leaves in `covers_` what has worked.
Result<void> FileView::build() {
  if (::mkdir(kLayersDirectory, 0700) != 0 ||
      ::mount("tmpfs", kLayersDirectory, "tmpfs", MS_NOSUID, "mode=0700") != 0) {
    covers_.clear();
    return system_failure(kLayersDirectory);
  }
  Error refusal{"no folder can be written to"};
  bool has_overlay = false;
  for (auto part = covers_.begin(); part != covers_.end();) {
    auto& [place, cover] = *part;
    const bool wants_overlay = cover == Cover::overlay && is_writable_folder(place);
    if (wants_overlay && mount_part(place, cover)) {
      has_overlay = true;
      ++part;
      continue;
    }
    if (wants_overlay) refusal = system_failure(place);
    if (mount_anyhow(place, cover)) {
      ++part;
    } else if (place == "/") {
      refusal = system_failure(place);
      covers_.clear();
      return refusal;
    } else {
      part = covers_.erase(part);  // Another mount hides it, or it is closed to us.
    }
  }
  if (!has_overlay) return refusal;
  return {};
}

// Mounts a place that has no overlay.
bool FileView::mount_anyhow(const std::string& place, Cover& cover) {
  if (cover != Cover::overlay) return mount_part(place, cover);
  const bool has_parts_below = std::ranges::any_of(
      covers_, [&](const auto& other) { return lies_below(other.first, place); });
  if (has_parts_below && is_writable_folder(place)) {
    cover = Cover::skeleton;
    if (!mount_part(place, cover)) return false;
    fill_skeleton(place);
    return true;
  }
  cover = Cover::read_only;
  return mount_part(place, cover);
}

bool FileView::mount_part(const std::string& place, Cover cover) {
  if (cover == Cover::shared) return bind_into_view(place, place);
  if (cover == Cover::read_only) {
    if (!bind_into_view(place, place)) return false;
    if (make_read_only(place)) return true;
    ::umount2(in_view(place).c_str(), MNT_DETACH);
    return false;
  }
  const std::string changes = fmt::format("{}/{}", kLayersDirectory, layers_.size());
  make_layer_root(changes, place);
  struct stat about {};
  if (!(cover == Cover::skeleton ? bind_into_view(changes, place)
                                 : mount_overlay(place, changes)) ||
      ::stat(in_view(place).c_str(), &about) != 0) {
    const int reason = errno;
    ::rmdir(changes.c_str());
    errno = reason;
    return false;
  }
  layers_.push_back({place, changes, about.st_dev});
  return true;
}

bool FileView::mount_overlay(const std::string& place, const std::string& changes) {
  const auto added = added_.find(place);
  const bool is_added = added != added_.end();
  const FileDescriptor lower =  // Its path may have commas and colons.
      hold_place(is_added ? fmt::format("/proc/self/fd/{}", added->second.get()) : place);
  // In an added folder root can rename no more than an ordinary user.
  const char* const as_root = is_added ? "redirect_dir=off,metacopy=off" : "redirect_dir=on";
  const std::string work = changes + ".work";
  ::mkdir(work.c_str(), 0700);
  const std::string options =
      fmt::format("lowerdir=/proc/self/fd/{},upperdir={},workdir={},{},{}", lower.get(), changes,
                  work, options_, has_all_users() ? as_root : "userxattr");
  return lower.is_open() &&
         ::mount("overlay", in_view(place).c_str(), "overlay", 0, options.c_str()) == 0;
}

void FileView::fill_skeleton(const std::string& place) {
  for (const auto& entry : entries_of(place)) {
    const std::string path = in_view(entry.path());
    std::error_code ignored;
    if (entry.is_symlink(ignored)) {
      std::filesystem::copy_symlink(entry.path(), path, ignored);
      continue;
    }
    if (entry.is_directory(ignored)) {
      ::mkdir(path.c_str(), 0700);
    } else {
      ::mknod(path.c_str(), S_IFREG | 0600, 0);
    }
    covers_.emplace(entry.path(), Cover::overlay);
  }
}

bool FileView::can_renew() const {
  return is_entered() && ::syscall(SYS_pivot_root, "", "") != 0 && errno == ENOENT;
}

Result<void> FileView::renew(const std::function<void()>& replace_layers) {
  const SameDirectory directory;
  const FileDescriptor old_root = hold_place("/");
  // The old view is a mount below the machine's root, and must not be copied along with that.
  if (::mount(nullptr, "/", nullptr, MS_UNBINDABLE, nullptr) != 0 || !change_root(machine_root_)) {
    return system_failure("the view of the machine's files cannot be left");
  }
  replace_layers();
  layers_.clear();
  for (const auto& [place, cover] : covers_) {
    // Another program may have deleted the place, as happens in /tmp. If it had a layer, that is
    // mounted alone: the run keeps what it wrote there, and the later layers keep their numbers.
    const bool is_gone = ::access(place.c_str(), F_OK) != 0 && errno == ENOENT;
    if (is_gone && (cover == Cover::read_only || cover == Cover::shared)) continue;
    if (!mount_part(place, is_gone ? Cover::skeleton : cover)) {
      return system_failure(place + " cannot be mounted again");
    }
  }
  const FileDescriptor new_root = hold_place(in_view("/"));
  if (!change_root(old_root)) return system_failure("chroot");
  return pivot_to(new_root);
}

bool FileView::keeps_changes_on(dev_t device) const {
  return std::ranges::count(layers_, device, &Layer::device) > 0;
}

std::vector<std::string> FileView::shared_folders() const {
  std::vector<std::string> folders;
  for (const auto& [place, cover] : covers_) {
    if (cover == Cover::shared) folders.push_back(place);
  }
  return folders;
}

Result<void> replace_root(const FileDescriptor& tree) {
  constexpr unsigned kFromDescriptor = 4;  // MOVE_MOUNT_F_EMPTY_PATH
  if (::syscall(SYS_move_mount, tree.get(), "", AT_FDCWD, "/", kFromDescriptor) != 0) {
    return system_failure("move_mount");
  }
  return pivot_to(tree);
}

}  // namespace faultline::local
