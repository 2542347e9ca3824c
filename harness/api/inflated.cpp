#include "harness/api/inflated.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <array>

namespace faultline::api {
namespace {

std::optional<std::string> inflated_as(int window_bits, std::string_view packed,
                                       std::size_t max_bytes) {
  z_stream stream{};
  if (::inflateInit2(&stream, window_bits) != Z_OK) return std::nullopt;
  stream.next_in = reinterpret_cast<const Bytef*>(packed.data());
  stream.avail_in = static_cast<uInt>(packed.size());
  std::string text;
  std::array<char, 16'384> buffer{};
  int status = Z_OK;
  while (status == Z_OK && text.size() <= max_bytes) {
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = buffer.size();
    status = ::inflate(&stream, Z_NO_FLUSH);
    text.append(buffer.data(), buffer.size() - stream.avail_out);
    // A gzip file may have several members (RFC 1952, 2.2).
    if (status == Z_STREAM_END && stream.avail_in > 0) status = ::inflateReset(&stream);
  }
  ::inflateEnd(&stream);
  return status == Z_STREAM_END && text.size() <= max_bytes ? std::optional(text) : std::nullopt;
}

}  // namespace

std::optional<std::string> inflated(std::string_view packed, std::size_t max_bytes) {
  constexpr int kAnyHeader = 32 + MAX_WBITS;
  constexpr int kNoHeader = -MAX_WBITS;
  std::optional<std::string> text = inflated_as(kAnyHeader, packed, max_bytes);
  return text ? text : inflated_as(kNoHeader, packed, max_bytes);
}

}  // namespace faultline::api
