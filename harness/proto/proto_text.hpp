// Reads the text of a .proto file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/core/result.hpp"

namespace faultline {

// Returns an error that begins with the path if the file cannot be read, or if it exceeds
// `max_bytes` together with the `bytes_before` of other files.
Result<std::string> read_proto_text(const std::filesystem::path& path, std::uintmax_t max_bytes,
                                    std::uintmax_t bytes_before = 0);

}  // namespace faultline
