#include "harness/proto/proto_text.hpp"

#include <fmt/format.h>

#include <fstream>

namespace faultline {

Result<std::string> read_proto_text(const std::filesystem::path& path, std::uintmax_t max_bytes,
                                    std::uintmax_t bytes_before) {
  std::error_code error;
  const std::uintmax_t size = file_size(path, error);  // It fails unless the file is regular.
  if (error) return Error{fmt::format("{}: {}", path.string(), error.message())};
  if (bytes_before + size > max_bytes) {
    return Error{
        fmt::format("{}: the .proto files have more than {} MiB", path.string(), max_bytes >> 20U)};
  }
  std::string text(size, '\0');
  if (!std::ifstream(path).read(text.data(), static_cast<std::streamsize>(size)))
    return Error{fmt::format("{}: the file cannot be read", path.string())};
  return Result<std::string>(boost::system::in_place_value, std::move(text));
}

}  // namespace faultline
