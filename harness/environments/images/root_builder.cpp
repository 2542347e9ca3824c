#include "harness/environments/images/root_builder.hpp"

#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <vector>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/images/rooted_path.hpp"

namespace faultline::images {

namespace {

constexpr std::string_view kWhiteout = ".wh.";
constexpr std::string_view kOpaque = ".wh..wh..opq";
constexpr mode_t kKeptModeBits = 01777;
constexpr int kMaxFolderDepth = 256;  // Removing a tree takes a descriptor for each level.

Result<void> checked(int status) {
  if (status != 0) return Error{std::strerror(errno)};
  return {};
}

// The parent of "/etc" is "", which means the root too.
std::string parent_of(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

bool is_kernel_path(const std::string& path) {
  return path.starts_with("/proc/") || path.starts_with("/sys/") || path.starts_with("/dev/");
}

Result<void> set_time(const std::string& file, timespec time) {
  const std::array times{time, time};
  return checked(::utimensat(AT_FDCWD, file.c_str(), times.data(), AT_SYMLINK_NOFOLLOW));
}

Result<void> write_entry_data(TarReader& tar, const std::string& file, std::int64_t size) {
  const FileDescriptor out(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!out.is_open()) return checked(-1);
  for (std::int64_t end = 0;;) {
    std::int64_t offset = 0;
    const Result<std::string_view> data = tar.read(&offset);
    if (!data) return data.error();
    if (data->empty()) return checked(end == size ? 0 : ::ftruncate(out.get(), size));
    if (offset != end && ::lseek(out.get(), offset, SEEK_SET) < 0) return checked(-1);
    if (const int code = out.write(*data); code != 0) return Error{std::strerror(code)};
    end = offset + static_cast<std::int64_t>(data->size());
  }
}

// Makes a regular file, a symbolic link or a FIFO.
Result<void> make_entry_file(TarReader& tar, archive_entry* entry, const std::string& file) {
  if (archive_entry_filetype(entry) == AE_IFLNK) {
    const char* target = archive_entry_symlink(entry);
    return checked(::symlink(target != nullptr ? target : "", file.c_str()));
  }
  Result<void> made = archive_entry_filetype(entry) == AE_IFIFO
                          ? checked(::mkfifo(file.c_str(), 0600))
                          : write_entry_data(tar, file, archive_entry_size(entry));
  if (!made) return made;
  return checked(::chmod(file.c_str(), (archive_entry_perm(entry) & kKeptModeBits) | S_IRUSR));
}

}  // namespace

Result<void> RootBuilder::add_layer(const Extent& layer, const std::string& diff_id) {
  written_.clear();
  cleared_.clear();
  TarReader plain(TarReader::Format::compressed, bytes_of(layer));
  const Result<archive_entry*> content = plain.next();
  if (!content) return Error{"it is damaged: " + content.error().message};
  Sha256 sum;
  bool has_ended = *content == nullptr;
  std::optional<Error> damage;
  const auto read = [&] {
    const Result<std::string_view> bytes = has_ended ? std::string_view() : plain.read();
    if (!bytes) damage = bytes.error();
    has_ended = !bytes || bytes->empty();
    if (!has_ended) sum.add(*bytes);
    return has_ended ? std::string_view() : *bytes;
  };
  // Some tools end a layer right after the data of its last file, and Docker accepts that.
  static constexpr std::array<char, 1536> kPadding{};
  TarReader tar(TarReader::Format::tar, [&, is_padded = false]() mutable {
    const std::string_view bytes = read();
    if (!has_ended || std::exchange(is_padded, true)) return bytes;
    return std::string_view(kPadding.data(), kPadding.size());
  });
  Result<void> added = add_entries(tar);
  // Damage comes first, since it is the cause of whatever else is wrong.
  while (!has_ended) read();
  if (damage) return Error{"it is damaged: " + damage->message};
  if (sum.finish() != diff_id) return Error{"it is damaged: its digest is not " + diff_id};
  return added;
}

Result<void> RootBuilder::finish() const {
  for (std::vector<std::string> folders{""}; !folders.empty();) {
    const std::string folder = std::move(folders.back());
    folders.pop_back();
    std::error_code failed;
    for (std::filesystem::directory_iterator it(root_ + folder, failed), end; it != end;
         it.increment(failed)) {
      if (it->is_symlink(failed) || !it->is_directory(failed)) continue;
      folders.push_back(folder + "/" + it->path().filename().string());
    }
    if (failed) return Error{failed.message()};
    const auto time = folder_times_.find(folder.empty() ? "/" : folder);
    Result<void> set =
        set_time(root_ + folder, time == folder_times_.end() ? timespec{} : time->second);
    if (!set) return set;
  }
  return {};
}

Result<std::string> RootBuilder::locate(std::string_view name) const {
  const std::optional<std::string> clean = entry_path(name);
  if (!clean) return Error{"the path leads out of the image's root"};
  std::string path = resolve_in(root_, *clean, LastLink::kept);
  if (path.empty()) return Error{"the links in the path form a loop"};
  if (std::count(path.begin(), path.end(), '/') > kMaxFolderDepth) {
    return Error{fmt::format("the path has more than {} parts", kMaxFolderDepth)};
  }
  return {boost::system::in_place_value, std::move(path)};
}

Result<void> RootBuilder::add_entries(TarReader& tar) {
  for (;;) {
    const Result<archive_entry*> entry = tar.next();
    if (!entry) return Error{"it is not a valid tar file: " + entry.error().message};
    if (*entry == nullptr) return {};
    const char* name = archive_entry_pathname(*entry);
    if (name == nullptr) return Error{"an entry has no name"};
    const Result<std::string> path = locate(name);
    const Result<void> added = path ? add_entry(tar, *entry, *path) : path.error();
    if (!added) return Error{fmt::format("{}: {}", printable(name), added.error().message)};
  }
}

Result<void> RootBuilder::add_entry(TarReader& tar, archive_entry* entry, const std::string& path) {
  const std::string folder = parent_of(path);
  const std::string name = path.substr(folder.size() + 1);
  // AUFS left its own files in folders such as .wh..wh.plnk.
  if (is_kernel_path(path) || folder.find("/.wh.") != std::string::npos) return {};
  if (name.starts_with(kWhiteout)) return add_whiteout(folder, name);

  const char* linked = archive_entry_hardlink(entry);
  const mode_t type = linked != nullptr ? 0 : archive_entry_filetype(entry);
  const timespec time{archive_entry_mtime(entry), archive_entry_mtime_nsec(entry)};
  const std::string file = root_ + path;
  mark_written(path);
  if (type == AE_IFDIR) {
    if (Result<void> made = make_folder(path); !made) return made;
    folder_times_[path] = time;
    return checked(::chmod(file.c_str(), (archive_entry_perm(entry) & kKeptModeBits) | S_IRWXU));
  }
  if (path == "/") return Error{"the root must be a folder"};
  if (Result<void> made = make_folder(folder); !made) return made;
  if (linked != nullptr) {
    const Result<void> added = add_hard_link(path, linked);
    if (added) return {};
    return Error{fmt::format("hard link to {}: {}", printable(linked), added.error().message)};
  }
  if (Result<void> removed = remove(path); !removed) return removed;
  if (type != AE_IFREG && type != AE_IFLNK && type != AE_IFIFO) {
    devices_.insert(path);
    return {};
  }
  if (Result<void> made = make_entry_file(tar, entry, file); !made) return made;
  return set_time(file, time);
}

Result<void> RootBuilder::add_hard_link(const std::string& path, std::string_view name) {
  const Result<std::string> target = locate(name);
  if (!target) return target.error();
  if (is_kernel_path(*target)) return Error{"files below /proc, /sys and /dev are not unpacked"};
  if (*target == path) return {};
  if (Result<void> removed = remove(path); !removed) return removed;
  if (devices_.contains(*target) && type_of(*target) == 0) {
    devices_.insert(path);
    return {};
  }
  // Without AT_SYMLINK_FOLLOW, a target that is a symbolic link is not followed.
  return checked(
      ::linkat(AT_FDCWD, (root_ + *target).c_str(), AT_FDCWD, (root_ + path).c_str(), 0));
}

Result<void> RootBuilder::add_whiteout(const std::string& folder, const std::string& name) {
  const std::string hidden = name.substr(kWhiteout.size());
  if (hidden.empty() || hidden == "." || hidden == "..") return Error{"the whiteout is invalid"};
  if (type_of(folder) != S_IFDIR) return {};
  mark_written(folder);
  return name == kOpaque ? hide_children(folder) : hide(folder + "/" + hidden);
}

Result<void> RootBuilder::make_folder(const std::string& path) {
  if (type_of(path) == S_IFDIR) return {};
  if (path.empty()) return Error{"the root has been removed"};
  if (Result<void> made = make_folder(parent_of(path)); !made) return made;
  if (Result<void> removed = remove(path); !removed) return removed;
  folder_times_.erase(path);
  const std::string folder = root_ + path;
  return checked(::mkdir(folder.c_str(), 0700) == 0 ? ::chmod(folder.c_str(), 0755) : -1);
}

Result<void> RootBuilder::hide(const std::string& path) {
  if (!written_.contains(path)) return remove(path);
  return type_of(path) == S_IFDIR ? hide_children(path) : Result<void>();
}

Result<void> RootBuilder::hide_children(const std::string& folder) {
  if (!cleared_.insert(folder).second) return {};
  std::error_code failed;
  for (std::filesystem::directory_iterator it(root_ + folder, failed), end; it != end;
       it.increment(failed)) {
    Result<void> hidden = hide(folder + "/" + it->path().filename().string());
    if (!hidden) return hidden;
  }
  if (failed) return Error{failed.message()};
  return {};
}

Result<void> RootBuilder::remove(const std::string& path) const {
  const std::string file = root_ + path;
  if (::unlink(file.c_str()) == 0 || errno == ENOENT) return {};
  std::error_code failed;
  std::filesystem::remove_all(file, failed);
  if (failed) return Error{failed.message()};
  return {};
}

void RootBuilder::mark_written(std::string path) {
  while (!path.empty() && written_.insert(path).second) path = parent_of(path);
}

mode_t RootBuilder::type_of(const std::string& path) const {
  struct stat status {};
  return ::lstat((root_ + path).c_str(), &status) == 0 ? status.st_mode & S_IFMT : 0;
}

}  // namespace faultline::images
