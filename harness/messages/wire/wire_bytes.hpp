// All decoders share these limits, this cursor over bytes, and these functions that make values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/messages/wire/conversation.hpp"

namespace faultline::messages {

inline constexpr int kMaxWireDepth = 64;
inline constexpr std::size_t kMaxWireValues = 1 << 22;  // This limits one message.
inline constexpr std::size_t kMaxOpenCalls = 4096;      // This limits one connection.
inline constexpr std::size_t kMaxKindChars = 60;
inline constexpr std::string_view kWireSpaces = " \t\r\n";

// A read past the end returns zero or nothing and marks the cursor, so that callers check once.
class WireCursor {
 public:
  explicit WireCursor(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::uint64_t count) {
    if (count > rest_.size()) is_short_ = true;
    if (is_short_) return rest_ = {};
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return taken;
  }
  std::uint64_t big_endian(std::size_t width) {
    std::uint64_t number = 0;
    for (const char c : take(width)) number = number << 8 | static_cast<std::uint8_t>(c);
    return number;
  }
  std::uint64_t little_endian(std::size_t width) {
    return __builtin_bswap64(big_endian(width)) >> (64 - 8 * width);
  }
  std::uint8_t byte() { return static_cast<std::uint8_t>(big_endian(1)); }
  std::uint64_t varint() {
    std::uint64_t number = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint64_t next = byte();
      number |= (next & 0x7f) << shift;
      if (next < 0x80) return number;
    }
    fail();
    return 0;
  }
  void fail() { is_invalid_ = true; }

  std::string_view rest() const { return rest_; }
  bool is_short() const { return is_short_; }
  bool is_ok() const { return !is_short_ && !is_invalid_; }
  bool has_more() const { return is_ok() && !rest_.empty(); }

 private:
  std::string_view rest_;
  bool is_short_ = false;
  bool is_invalid_ = false;
};

using WireMembers = std::vector<std::pair<std::string, Json>>;
using WireMessages = std::vector<WireMessage>;

// Makes an object in linear time, because it does not look for keys that occur twice.
Json object_of(WireMembers&& members);
Json binary_of(std::string_view bytes);
// Returns a string if the bytes are valid UTF-8, and otherwise a binary value.
Json text_or_binary(std::string_view bytes);
// Returns an empty view if the value is not binary.
std::string_view bytes_of(const Json& value);
// Returns the text under which a key of any type is stored in an object.
std::string key_text(Json key);
// Returns whether the bytes have no control characters other than white space, and are UTF-8.
bool is_plain_text(std::string_view bytes);
// Returns the text without the white space at its ends.
std::string_view without_spaces(std::string_view text);
// Cuts the text, and replaces its commas, spaces and unprintable bytes with '_'.
std::string kind_word(std::string_view text);

inline std::size_t index_of(Side side) {
  return side == Side::opener ? 0 : 1;
}

}  // namespace faultline::messages
