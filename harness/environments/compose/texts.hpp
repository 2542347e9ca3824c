// Text files, and the small notations within the values of a Compose file. Only `read_text` blocks.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"

namespace faultline::compose_spec {

// Returns true iff `text` is UTF-8 without NUL.
bool is_text(std::string_view text);

// Reads a regular file of at most 1 MB, drops its byte order mark and turns CRLF into LF. The error
// is the predicate of a sentence about the file: "is larger than 1 MB".
Result<std::string> read_text(const std::filesystem::path& file);

// An empty text has one empty part.
std::vector<std::string> split(std::string_view text, char separator);

struct Words {
  std::vector<std::string> words;
  bool is_cut = false;  // Compose drops an operator such as && or >, and all that follows it.
};

// Splits a command as Compose does, which is nearly as a shell would.
Result<Words> split_command(std::string_view text);

// Reads Go's notation: "1m30s", "1.5h". Returns nullopt if it is invalid, negative or too long.
std::optional<Duration> parse_duration(std::string_view text);

}  // namespace faultline::compose_spec
