// ZipWriter: makes a zip archive with libarchive, for a reader that it is sent to as it is made. No
// byte is changed once it has left. One thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/result.hpp"

struct archive;

namespace faultline::serve {

class ZipWriter {
 public:
  ZipWriter();
  ZipWriter(const ZipWriter&) = delete;
  ZipWriter& operator=(const ZipWriter&) = delete;

  // Begins a regular file of exactly `size` bytes. `modified` counts seconds since 1970. Its bytes
  // follow in pieces of any length, and the next call of begin() or finish() ends it.
  Result<void> begin(const std::string& name, std::uint64_t size, std::int64_t modified);
  Result<void> add(std::string_view data);
  Result<void> finish();

  // Returns the bytes of the archive that were made since the last call.
  std::string take() { return std::exchange(out_, {}); }

 private:
  Result<void> checked(bool has_succeeded) const;

  std::string out_;  // The archive writes here until it is freed.
  std::unique_ptr<archive, int (*)(archive*)> archive_;
};

}  // namespace faultline::serve
