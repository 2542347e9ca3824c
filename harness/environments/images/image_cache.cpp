#include "harness/environments/images/image_cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/configuration.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/images/root_builder.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::images {

namespace {

constexpr const char* kUnfinished = "unfinished";

Error cache_failure(std::string_view verb, const std::filesystem::path& path) {
  const int code = errno;
  const std::string what = fmt::format("cannot {} {}", verb, printable(path.string()));
  errno = code;
  return local::system_failure(what);
}

// Makes a folder that passes neither an ACL nor another group on to what is created in it.
Result<void> make_plain_folder(const std::filesystem::path& path, mode_t mode) {
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return cache_failure("create", path);
  ::removexattr(path.c_str(), "system.posix_acl_default");
  ::removexattr(path.c_str(), "system.posix_acl_access");
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 ||
      (status.st_gid != ::getegid() && ::chown(path.c_str(), ::geteuid(), ::getegid()) != 0) ||
      ::chmod(path.c_str(), mode) != 0) {
    return cache_failure("set the permissions of", path);
  }
  return {};
}

Result<void> write_cache_file(const std::filesystem::path& path, std::string_view text) {
  const FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.is_open() || ::fchmod(file.get(), 0600) != 0 || file.write(text) != 0) {
    return cache_failure("write", path);
  }
  return {};
}

std::string read_cache_file(const std::filesystem::path& path) {
  const Result<Extent> file = open_extent(path);
  const Result<std::string> text = file ? read_small_file(*file) : file.error();
  return text ? *text : "";
}

Result<void> build_image(const ImageArchive& archive, const ListedImage& listed,
                         const std::filesystem::path& folder) {
  const Result<std::string> text = archive.text(listed.configuration, listed.id);
  const Result<Configuration> parsed = text ? parse_configuration(*text) : text.error();
  if (!parsed) return parsed.error();
  if (parsed->diff_ids.size() != listed.layers.size()) {
    return Error{fmt::format("its manifest lists {} layers, and its configuration {}",
                             listed.layers.size(), parsed->diff_ids.size())};
  }
  if (Result<void> made = make_plain_folder(folder, 0700); !made) return made;
  if (Result<void> made = make_plain_folder(folder / "root", 0755); !made) return made;
  RootBuilder root(folder / "root");
  for (std::size_t i = 0; i < listed.layers.size(); ++i) {
    const Result<Extent> layer = archive.file(listed.layers[i]);
    const Result<void> added = layer ? root.add_layer(*layer, parsed->diff_ids[i]) : layer.error();
    if (!added) {
      return Error{fmt::format("layer {}: {}", printable(listed.layers[i]), added.error().message)};
    }
  }
  if (Result<void> finished = root.finish(); !finished) return finished;
  return write_cache_file(folder / "config.json", *text);
}

}  // namespace

Result<ImageCache> ImageCache::open(const std::filesystem::path& folder) {
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  std::filesystem::path path = failed ? folder : std::filesystem::canonical(folder, failed);
  const std::string shown = printable(folder.string());
  if (failed) {
    return Error{fmt::format("cannot create the cache of images {}: {}", shown, failed.message())};
  }
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return cache_failure("read", path);
  if (status.st_uid != ::geteuid()) {
    return Error{fmt::format("the cache of images {} belongs to another user", shown)};
  }
  if ((status.st_mode & 07777) != 0700 && ::chmod(path.c_str(), 0700) != 0) {
    return cache_failure("set the permissions of", path);
  }
  return ImageCache(std::move(path));
}

ImageCache::~ImageCache() {
  if (!lock_.is_open()) return;
  std::error_code ignored;
  std::filesystem::remove_all(folder_ / kUnfinished, ignored);
  // Closing would not release the lock if another thread has forked meanwhile.
  ::flock(lock_.get(), LOCK_UN);
}

std::optional<Image> ImageCache::find(const std::string& digest) const {
  if (!is_digest(digest)) return std::nullopt;
  const std::filesystem::path folder = folder_ / digits_of(digest);
  Result<Configuration> parsed = parse_configuration(read_cache_file(folder / "config.json"));
  std::error_code ignored;
  if (!parsed || parsed->image.digest != digest ||
      !std::filesystem::is_directory(folder / "root", ignored)) {
    return std::nullopt;
  }
  parsed->image.root = folder / "root";
  return std::move(parsed->image);
}

Result<Image> ImageCache::unpack(const ImageArchive& archive, const ListedImage& listed) {
  if (listed.id.empty()) return Error{listed.refusal};
  const Result<std::filesystem::path> scratch = lock();
  if (!scratch) return scratch.error();
  if (std::optional<Image> image = find(listed.id)) return std::move(*image);
  const std::filesystem::path draft = *scratch / digits_of(listed.id);
  const std::filesystem::path folder = folder_ / digits_of(listed.id);
  if (const Result<void> built = build_image(archive, listed, draft); !built) return built.error();
  // Without this, a power failure could leave an image with empty files that looks complete.
  if (::syncfs(lock_.get()) != 0) return cache_failure("write", draft);
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);  // Somebody may have deleted a part of it.
  if (::rename(draft.c_str(), folder.c_str()) != 0) return cache_failure("create", folder);
  if (std::optional<Image> image = find(listed.id)) return std::move(*image);
  return cache_failure("read", folder);
}

std::string ImageCache::note(const std::string& key) const {
  return read_cache_file(folder_ / "notes" / digits_of(digest_of(key)));
}

void ImageCache::set_note(const std::string& key, const std::string& text) {
  if (note(key) == text) return;
  const Result<std::filesystem::path> scratch = lock();
  if (scratch && make_plain_folder(folder_ / "notes", 0700) &&
      write_cache_file(*scratch / "note", text)) {
    std::error_code ignored;
    std::filesystem::rename(*scratch / "note", folder_ / "notes" / digits_of(digest_of(key)),
                            ignored);
  }
}

Result<std::filesystem::path> ImageCache::lock() {
  std::filesystem::path scratch = folder_ / kUnfinished;
  if (lock_.is_open()) return {boost::system::in_place_value, std::move(scratch)};
  const std::filesystem::path path = folder_ / "lock";
  FileDescriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open() || ::fchmod(file.get(), 0600) != 0) return cache_failure("create", path);
  while (::flock(file.get(), LOCK_EX) != 0) {
    if (errno != EINTR) return cache_failure("lock", path);
  }
  std::error_code failed;
  std::filesystem::remove_all(scratch, failed);  // A process that was killed may have left it.
  errno = failed.value();
  if (failed) return cache_failure("remove", scratch);
  if (const Result<void> made = make_plain_folder(scratch, 0700); !made) return made.error();
  lock_ = std::move(file);
  return {boost::system::in_place_value, std::move(scratch)};
}

}  // namespace faultline::images
