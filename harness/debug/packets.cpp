#include "harness/debug/packets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace faultline::debug {
namespace {

constexpr char kEscape = '}';
constexpr char kEscapedBit = 0x20;

std::uint8_t checksum_of(std::string_view text) {
  unsigned sum = 0;
  for (const char byte : text) sum += static_cast<std::uint8_t>(byte);
  return static_cast<std::uint8_t>(sum);
}

std::optional<std::uint64_t> hex_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, 16);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::string unescaped(std::string_view text) {
  std::string body;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escaped = text[i] == kEscape && i + 1 < text.size();
    body += is_escaped ? static_cast<char>(text[++i] ^ kEscapedBit) : text[i];
  }
  return body;
}

}  // namespace

std::optional<std::string> PacketReader::next() {
  constexpr std::size_t kTrailer = 3;  // "#" and the checksum
  for (;;) {
    pending_.erase(0, pending_.find('$'));
    const std::size_t end = pending_.find('#');
    if (end == std::string::npos || pending_.size() < end + kTrailer) {
      if (pending_.size() > kMaxPacket + kTrailer) pending_.clear();
      return std::nullopt;
    }
    const std::string text = pending_.substr(1, end - 1);
    const bool is_intact = hex_number(pending_.substr(end + 1, 2)) == checksum_of(text);
    pending_.erase(0, end + kTrailer);
    if (is_intact && text.size() <= kMaxPacket) return unescaped(text);
  }
}

bool PacketReader::take_interruption() {
  const std::size_t at = pending_.find_first_of("\x03$");
  if (at == std::string::npos || pending_[at] == '$') return false;
  pending_.erase(0, at + 1);
  return true;
}

std::string framed(std::string_view body) {
  std::string text;
  for (const char byte : body) {
    const bool is_special = byte == '$' || byte == '#' || byte == '*' || byte == kEscape;
    if (is_special) text += kEscape;
    text += is_special ? static_cast<char>(byte ^ kEscapedBit) : byte;
  }
  return fmt::format("${}#{:02x}", text, checksum_of(text));
}

std::string to_hex(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char byte : bytes) {
    text += kDigits[static_cast<std::uint8_t>(byte) / 16];
    text += kDigits[static_cast<std::uint8_t>(byte) % 16];
  }
  return text;
}

std::optional<std::string> from_hex(std::string_view text) {
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(2)) {
    const auto byte = text.size() < 2 ? std::nullopt : hex_number(text.substr(0, 2));
    if (!byte) return std::nullopt;
    bytes += static_cast<char>(*byte);
  }
  return bytes;
}

std::vector<std::uint64_t> hex_numbers(std::string_view text, std::size_t count) {
  std::vector<std::uint64_t> numbers;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const auto number = hex_number(text.substr(begin, end - begin));
    if (!number) return {};
    numbers.push_back(*number);
    begin = end + 1;
  }
  return numbers.size() == count ? numbers : std::vector<std::uint64_t>();
}

}  // namespace faultline::debug
