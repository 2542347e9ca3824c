// The framing of gdb's remote protocol: "$body#checksum", and the byte of Ctrl-C between packets.
// Pure functions and plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::debug {

inline constexpr std::size_t kMaxPacket = 0x10000;  // bytes

class PacketReader {
 public:
  void add(std::string_view bytes) { pending_ += bytes; }
  // Returns the body of the next whole packet. One that is too long, or whose checksum is wrong, is
  // dropped.
  std::optional<std::string> next();
  bool take_interruption();  // Returns whether Ctrl-C has come before the next packet.

 private:
  std::string pending_;
};

std::string framed(std::string_view body);  // It escapes what would be taken for framing.

std::string to_hex(std::string_view bytes);
std::optional<std::string> from_hex(std::string_view text);
// Reads "4005d0,8". It returns an empty list unless there are exactly so many numbers.
std::vector<std::uint64_t> hex_numbers(std::string_view text, std::size_t count);

}  // namespace faultline::debug
