#include "harness/environments/images/tar_reader.hpp"

#include <archive.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <clocale>
#include <cstring>

#include "harness/core/tools/utf8.hpp"

namespace faultline::images {

namespace {

constexpr std::int64_t kReadBytes = 128 << 10;

}  // namespace

Result<Extent> open_extent(const std::string& path) {
  // Without O_NONBLOCK, opening a FIFO would wait for a writer.
  auto file =
      std::make_shared<FileDescriptor>(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat status {};
  if (!file->is_open() || ::fstat(file->get(), &status) != 0) return Error{std::strerror(errno)};
  if (!S_ISREG(status.st_mode)) return Error{"it is not a regular file"};
  return Extent{std::move(file), 0, status.st_size};
}

ByteSource bytes_of(Extent extent) {
  return [rest = std::move(extent), buffer = std::string()]() mutable -> Result<std::string_view> {
    buffer.resize(static_cast<std::size_t>(std::min(rest.size, kReadBytes)));
    if (buffer.empty()) return std::string_view();
    const ssize_t size = ::pread(rest.file->get(), buffer.data(), buffer.size(), rest.offset);
    if (size <= 0) return Error{size < 0 ? std::strerror(errno) : "the file is truncated"};
    rest.offset += size;
    rest.size -= size;
    return std::string_view(buffer.data(), static_cast<std::size_t>(size));
  };
}

TarReader::TarReader(Format format, ByteSource source)
    : source_(std::move(source)), archive_(archive_read_new(), &archive_read_free) {
  if (format == Format::tar) {
    archive_read_support_format_tar(archive_.get());
  } else {
    archive_read_support_filter_gzip(archive_.get());
    archive_read_support_filter_xz(archive_.get());
    archive_read_support_filter_zstd(archive_.get());
    archive_read_support_format_raw(archive_.get());
    archive_read_support_format_empty(archive_.get());
  }
  const auto pull = [](archive*, void* self, const void** data) -> la_ssize_t {
    auto* reader = static_cast<TarReader*>(self);
    const Result<std::string_view> bytes = reader->source_();
    if (!bytes) {
      reader->source_error_ = bytes.error();
      return ARCHIVE_FATAL;
    }
    *data = bytes->data();
    return static_cast<la_ssize_t>(bytes->size());
  };
  is_open_ = archive_read_open(archive_.get(), this, nullptr, pull, nullptr) == ARCHIVE_OK;
}

TarReader::TarReader(const FileDescriptor& tar) : archive_(archive_read_new(), &archive_read_free) {
  archive_read_support_format_tar(archive_.get());
  is_open_ = archive_read_open_fd(archive_.get(), tar.get(), 4096) == ARCHIVE_OK;
}

Result<archive_entry*> TarReader::next() {
  if (!is_open_) return failure();
  // In a UTF-8 locale libarchive normalises the names of pax headers. In the C locale it warns that
  // it cannot convert them, and keeps their bytes.
  static const locale_t kPlainLocale = ::newlocale(LC_ALL_MASK, "C", nullptr);
  const locale_t former = ::uselocale(kPlainLocale);
  archive_entry* entry = nullptr;
  const int status = archive_read_next_header(archive_.get(), &entry);
  ::uselocale(former);
  if (status == ARCHIVE_EOF) return static_cast<archive_entry*>(nullptr);
  if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return failure();
  return entry;
}

Result<std::string_view> TarReader::read(std::int64_t* offset) {
  const void* data = nullptr;
  std::size_t size = 0;
  la_int64_t at = 0;
  while (size == 0) {
    const int status = archive_read_data_block(archive_.get(), &data, &size, &at);
    if (status == ARCHIVE_EOF) return std::string_view();
    if (status != ARCHIVE_OK) return failure();
  }
  if (offset != nullptr) *offset = at;
  return std::string_view(static_cast<const char*>(data), size);
}

bool TarReader::is_compressed() const {
  return archive_filter_code(archive_.get(), 0) != ARCHIVE_FILTER_NONE;
}

std::int64_t TarReader::position() const {
  return archive_filter_bytes(archive_.get(), 0);
}

Error TarReader::failure() const {
  if (source_error_) return *source_error_;
  const char* text = archive_error_string(archive_.get());
  return Error{text != nullptr ? printable(text) : "its data is invalid"};
}

std::optional<std::string> entry_path(std::string_view name) {
  std::string path;
  while (!name.empty()) {
    const std::string_view part = name.substr(0, name.find('/'));
    name.remove_prefix(std::min(part.size() + 1, name.size()));
    if (part == "..") {
      if (path.empty()) return std::nullopt;
      path.erase(path.rfind('/'));
    } else if (!part.empty() && part != ".") {
      path.append("/").append(part);
    }
  }
  return path.empty() ? "/" : path;
}

}  // namespace faultline::images
