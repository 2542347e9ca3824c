// Reading tar files and compressed data with libarchive. Each object belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/core/tools/file_descriptor.hpp"

struct archive;
struct archive_entry;

namespace faultline::images {

// A part of an open file.
struct Extent {
  std::shared_ptr<FileDescriptor> file;
  std::int64_t offset = 0;
  std::int64_t size = 0;
};

// Returns all of a regular file. The error is only the reason, without the path.
Result<Extent> open_extent(const std::string& path);

// Returns the next bytes, which are valid until the next call. They are empty at the end.
using ByteSource = std::function<Result<std::string_view>()>;

ByteSource bytes_of(Extent extent);

class TarReader {
 public:
  enum class Format : bool {
    tar,         // not compressed
    compressed,  // gzip, zstd, xz or none of them; it appears as one entry
  };

  TarReader(Format format, ByteSource source);
  explicit TarReader(const FileDescriptor& tar);  // It seeks over the data that is not read.
  TarReader(const TarReader&) = delete;
  TarReader& operator=(const TarReader&) = delete;

  // Returns the next entry, or nullptr at the end. Its names are the bytes that the file has.
  Result<archive_entry*> next();
  // Returns the next data of the entry, which is empty at its end. Sparse files need `offset`.
  Result<std::string_view> read(std::int64_t* offset = nullptr);

  bool is_compressed() const;
  std::int64_t position() const;  // After next(), this is where the data of the entry begins.

 private:
  Error failure() const;

  ByteSource source_;
  std::optional<Error> source_error_;
  std::unique_ptr<archive, int (*)(archive*)> archive_;
  bool is_open_ = false;
};

// Returns the name of an entry as an absolute path without "." and "..". Returns nullopt if ".."
// leads out of the root.
std::optional<std::string> entry_path(std::string_view name);

}  // namespace faultline::images
