#include "harness/environments/virtual/debugging/protobuf_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace faultline::virtual_time {
namespace {

std::optional<std::uint64_t> take_varint(std::string_view& bytes) {
  std::uint64_t number = 0;
  for (unsigned shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    number |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
  return std::nullopt;
}

std::optional<std::string> fields_text(std::string_view bytes, int depth);

// A field with a length holds a text, another message, or any bytes.
std::string nested_text(std::string_view bytes, int depth) {
  constexpr int kMaxDepth = 8;
  if (bytes.empty()) return "";
  if (std::ranges::all_of(bytes, [](char c) { return c >= ' ' && c <= '~'; })) {
    return fmt::format("\"{}\"", bytes);
  }
  const auto fields = depth < kMaxDepth ? fields_text(bytes, depth + 1) : std::nullopt;
  if (!fields) return fmt::format("<{} bytes>", bytes.size());
  return fields->empty() ? "" : fmt::format("{{{}}}", *fields);
}

// Returns an empty text for a value that is zero or empty.
std::optional<std::string> take_field_value(std::string_view& bytes, std::uint64_t type,
                                            int depth) {
  enum : std::uint64_t { kVarint = 0, kFixed64 = 1, kWithLength = 2, kFixed32 = 5 };
  std::optional<std::uint64_t> number;
  if (type == kVarint || type == kWithLength) number = take_varint(bytes);
  if (type == kFixed64 || type == kFixed32) number = type == kFixed64 ? 8 : 4;
  if (!number) return std::nullopt;
  if (type == kVarint) {
    if (*number > UINT32_MAX) return fmt::format("{:#x}", *number);
    return *number == 0 ? "" : std::to_string(*number);
  }
  if (*number > bytes.size()) return std::nullopt;
  const std::string_view value = bytes.substr(0, *number);
  bytes.remove_prefix(value.size());
  return type == kWithLength ? nested_text(value, depth) : fmt::format("<{} bytes>", value.size());
}

std::optional<std::string> fields_text(std::string_view bytes, int depth) {
  std::string text;
  while (!bytes.empty()) {
    const std::uint64_t tag = take_varint(bytes).value_or(0);
    const auto value = tag < 8 ? std::nullopt : take_field_value(bytes, tag % 8, depth);
    if (!value) return std::nullopt;
    if (!value->empty()) text += fmt::format("{}{}:{}", text.empty() ? "" : " ", tag / 8, *value);
  }
  return text;
}

}  // namespace

std::optional<std::string> protobuf_text(std::string_view bytes) {
  constexpr std::size_t kMaxHeader = 128;  // of HTTP/2 and gRPC, for example
  std::uint32_t length = 0;                // the last four bytes, big-endian
  for (std::size_t read = 1; read < std::min(bytes.size(), kMaxHeader); ++read) {
    length = length << 8U | static_cast<unsigned char>(bytes[read - 1]);
    if (read < sizeof length || length != bytes.size() - read) continue;
    const auto fields = fields_text(bytes.substr(read), 0);
    if (fields) return fmt::format("{{{}}}", *fields);
  }
  return std::nullopt;
}

}  // namespace faultline::virtual_time
