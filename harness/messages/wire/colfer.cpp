#include "harness/messages/wire/colfer.hpp"

#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {

// Each field is a byte with its number, and then a varint. If the byte has its high bit, eight
// big-endian bytes follow instead.
std::optional<Json> read_colfer(std::string_view bytes) {
  constexpr char kEnd = 0x7f;
  constexpr unsigned kIsFixed = 0x80;
  if (bytes.size() < 3 || bytes.front() != 0 || bytes.back() != kEnd) return std::nullopt;
  WireMembers members;
  int last = -1;
  WireCursor in(bytes.substr(0, bytes.size() - 1));
  while (in.has_more()) {
    const unsigned tag = in.byte();
    const int number = static_cast<int>(tag & ~kIsFixed);
    const std::uint64_t value = (tag & kIsFixed) != 0 ? in.big_endian(8) : in.varint();
    if (number <= std::exchange(last, number)) return std::nullopt;
    // Without the schema, only a late field can be told to be bytes, by its length.
    constexpr int kMinNumberOfBytes = 7;
    const bool has_bytes = number >= kMinNumberOfBytes && value > 0 && value == in.rest().size();
    members.emplace_back(std::to_string(number),
                         has_bytes ? binary_of(in.take(value)) : Json(value));
  }
  if (!in.is_ok()) return std::nullopt;
  return object_of(std::move(members));
}

}  // namespace faultline::messages
