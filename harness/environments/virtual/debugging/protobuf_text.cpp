#include "harness/environments/virtual/debugging/protobuf_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "harness/environments/virtual/debugging/document_text.hpp"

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
  if (is_printable_text(bytes)) return quoted_or_size(bytes);
  const auto fields = depth < kMaxDepth ? fields_text(bytes, depth + 1) : std::nullopt;
  if (!fields) return fmt::format("<{} bytes>", bytes.size());
  return fields->empty() ? "" : fmt::format("{{{}}}", *fields);
}

std::string field_number_text(std::uint64_t number) {
  if (number > UINT32_MAX) return fmt::format("{:#x}", number);
  return number == 0 ? "" : std::to_string(number);
}

std::uint64_t big_endian_in(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char c : bytes) number = number << 8U | static_cast<unsigned char>(c);
  return number;
}

// Returns an empty text for a value that is zero or empty.
std::optional<std::string> take_field_value(std::string_view& bytes, std::uint64_t type,
                                            int depth) {
  enum : std::uint64_t { kVarint = 0, kFixed64 = 1, kWithLength = 2, kFixed32 = 5 };
  std::optional<std::uint64_t> number;
  if (type == kVarint || type == kWithLength) number = take_varint(bytes);
  if (type == kFixed64 || type == kFixed32) number = type == kFixed64 ? 8 : 4;
  if (!number) return std::nullopt;
  if (type == kVarint) return field_number_text(*number);
  if (*number > bytes.size()) return std::nullopt;
  const std::string_view value = bytes.substr(0, *number);
  bytes.remove_prefix(value.size());
  if (type == kWithLength) return nested_text(value, depth);
  return field_number_text(big_endian_in(std::string(value.rbegin(), value.rend())));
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

// Many bytes parse as fields by accident. Encoders write small numbers of fields, in their order.
bool has_usual_fields(std::string_view bytes) {
  constexpr std::uint64_t kMaxFirst = 3;
  constexpr std::uint64_t kMaxStep = 8;
  std::uint64_t last = 0;
  int count = 0;
  for (; !bytes.empty(); ++count) {
    const std::uint64_t tag = take_varint(bytes).value_or(0);
    const std::uint64_t field = tag / 8;
    if (field == 0 || field < last || field > (count == 0 ? kMaxFirst : last + kMaxStep))
      return false;
    if (!take_field_value(bytes, tag % 8, 0)) return false;
    last = field;
  }
  return count >= 2;
}

// Returns whether these bytes end with the header of a DATA frame of HTTP/2 (9 bytes), and that of
// an uncompressed message of gRPC (5 bytes) which fills the frame.
bool ends_with_grpc_header(std::string_view bytes, std::size_t length) {
  constexpr std::size_t kSize = 14;
  if (bytes.size() < kSize) return false;
  const std::string_view header = bytes.substr(bytes.size() - kSize);
  return big_endian_in(header.substr(0, 3)) == length + 5 && header[3] == 0 && header[9] == 0;
}

// Finds the messages that follow their lengths of four bytes. Other frames may lie between them.
std::optional<std::string> framed_messages_text(std::string_view bytes) {
  constexpr std::size_t kMaxGap = 256;
  constexpr int kMaxMessages = 16;
  std::string text;
  std::size_t end = 0;  // The last message ends here.
  std::size_t covered = 0;
  bool is_certain = false;
  int count = 0;
  for (std::size_t at = 4; at < std::min(bytes.size(), end + kMaxGap); ++at) {
    const std::size_t length = big_endian_in(bytes.substr(at - 4, 4));
    if (length == 0 || length > bytes.size() - at) continue;
    const std::string_view message = bytes.substr(at, length);
    const bool fits =
        at + length == bytes.size() || ends_with_grpc_header(bytes.substr(0, at), length);
    const auto fields = fits || has_usual_fields(message) ? fields_text(message, 0) : std::nullopt;
    if (!fields) continue;
    if (++count > kMaxMessages) return text + " ...";
    text += fmt::format("{}{{{}}}", text.empty() ? "" : " ", *fields);
    is_certain = is_certain || fits;
    covered += length;
    end = at + length;
    at = end + 3;
  }
  return is_certain || 4 * covered > bytes.size() ? std::optional(text) : std::nullopt;
}

}  // namespace

std::optional<std::string> protobuf_text(std::string_view bytes) {
  std::string_view delimited = bytes;
  const std::optional<std::uint64_t> length = take_varint(delimited);
  for (const std::string_view message : {bytes, length == delimited.size() ? delimited : ""}) {
    if (has_usual_fields(message)) return "{" + fields_text(message, 0).value_or("") + "}";
  }
  return framed_messages_text(bytes);
}

}  // namespace faultline::virtual_time
