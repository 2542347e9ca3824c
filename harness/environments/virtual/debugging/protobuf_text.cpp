#include "harness/environments/virtual/debugging/protobuf_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "harness/environments/virtual/debugging/document_text.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::virtual_time {
namespace {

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
  return messages::WireCursor(bytes).big_endian(bytes.size());
}

std::optional<std::string> fields_text(std::string_view bytes, int depth) {
  const auto fields = messages::protobuf_fields(bytes);
  if (!fields) return std::nullopt;
  std::string text;
  for (const messages::ProtobufField& field : *fields) {
    const std::string value =
        field.has_length ? nested_text(field.bytes, depth) : field_number_text(field.value);
    if (!value.empty())
      text += fmt::format("{}{}:{}", text.empty() ? "" : " ", field.number, value);
  }
  return text;
}

bool has_usual_fields(std::string_view bytes) {
  return messages::count_usual_fields(bytes) >= 2;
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
  messages::WireCursor in(bytes);
  const std::uint64_t length = in.varint();
  const std::string_view delimited = in.is_ok() ? in.rest() : "";
  for (const std::string_view message : {bytes, length == delimited.size() ? delimited : ""}) {
    if (has_usual_fields(message)) return "{" + fields_text(message, 0).value_or("") + "}";
  }
  return framed_messages_text(bytes);
}

}  // namespace faultline::virtual_time
