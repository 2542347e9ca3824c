// Reads MessagePack, also in its old form in which strings may hold any bytes.
#include <bit>

#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

// Consul sends two numbers before its first map, and no known protocol sends more.
constexpr int kMaxMsgpackScalarsInARow = 2;

struct MsgpackToken {
  enum class Type : std::uint8_t { scalar, text, binary, array, map };
  Type type = Type::scalar;
  std::uint64_t size = 0;  // It counts bytes, items or pairs.
  Json scalar = nullptr;

  bool has_bytes() const { return type == Type::text || type == Type::binary; }
  std::uint64_t children() const { return has_bytes() ? 0 : size * (type == Type::map ? 2 : 1); }
};

MsgpackToken next_msgpack_token(WireCursor& in) {
  using Type = MsgpackToken::Type;
  const unsigned tag = in.byte();
  const auto number = [&](unsigned log_width) { return in.big_endian(1U << log_width); };
  if (tag < 0x80) return {.scalar = tag};
  if (tag < 0x90) return {Type::map, tag & 15};
  if (tag < 0xa0) return {Type::array, tag & 15};
  if (tag < 0xc0) return {Type::text, tag & 31};
  if (tag == 0xc1) in.fail();
  if (tag <= 0xc1) return {};
  if (tag <= 0xc3) return {.scalar = tag == 0xc3};
  if (tag <= 0xc6) return {Type::binary, number(tag - 0xc4)};
  if (tag == 0xca) return {.scalar = std::bit_cast<float>(static_cast<std::uint32_t>(number(2)))};
  if (tag == 0xcb) return {.scalar = std::bit_cast<double>(number(3))};
  if (tag <= 0xc9 || (tag >= 0xd4 && tag <= 0xd8)) {
    const std::uint64_t size = tag <= 0xc9 ? number(tag - 0xc7) : 1U << (tag - 0xd4);
    in.byte();  // The type of the extension is dropped.
    return {Type::binary, size};
  }
  if (tag <= 0xcf) return {.scalar = number(tag - 0xcc)};
  if (tag <= 0xd3) {
    const unsigned unused_bits = 64 - (8U << (tag - 0xd0));
    const auto value = static_cast<std::int64_t>(number(tag - 0xd0) << unused_bits) >> unused_bits;
    return {.scalar = value < 0 ? Json(value) : Json(static_cast<std::uint64_t>(value))};
  }
  if (tag <= 0xdb) return {Type::text, number(tag - 0xd9)};
  if (tag <= 0xdd) return {Type::array, number(tag - 0xdb)};
  if (tag <= 0xdf) return {Type::map, number(tag - 0xdd)};
  return {.scalar = static_cast<int>(tag) - 256};
}

Json next_msgpack_value(WireCursor& in, int depth, std::uint64_t& values) {
  using Type = MsgpackToken::Type;
  MsgpackToken token = next_msgpack_token(in);
  values += token.children();
  if (token.children() > in.rest().size() || values > kMaxWireValues || depth > kMaxWireDepth) {
    in.fail();
  }
  if (!in.is_ok()) return nullptr;
  if (token.type == Type::scalar) return std::move(token.scalar);
  if (token.type == Type::text) return text_or_binary(in.take(token.size));
  if (token.type == Type::binary) return binary_of(in.take(token.size));
  if (token.type == Type::array) {
    Json items = Json::array();
    for (std::uint64_t i = 0; i < token.size && in.is_ok(); ++i) {
      items.push_back(next_msgpack_value(in, depth + 1, values));
    }
    return items;
  }
  WireMembers members;
  members.reserve(std::min<std::uint64_t>(token.size, 16));
  for (std::uint64_t i = 0; i < token.size && in.is_ok(); ++i) {
    std::string key = key_text(next_msgpack_value(in, depth + 1, values));
    members.emplace_back(std::move(key), next_msgpack_value(in, depth + 1, values));
  }
  return object_of(std::move(members));
}

class MsgpackStreamDecoder final : public ValueDecoder {
 public:
  explicit MsgpackStreamDecoder(bool is_guess) : is_guess_(is_guess) {}

  DecodedValue next(std::string_view bytes) override {
    if (is_guess_ && !is_likely_start(bytes)) return {.is_invalid = true};
    while (missing_ > 0) {
      WireCursor in(bytes.substr(at_));
      const MsgpackToken token = next_msgpack_token(in);
      if (token.size > kMaxMessageBytes) return {.is_invalid = true};
      if (token.has_bytes()) in.take(token.size);
      if (!in.is_ok()) return {.is_invalid = !in.is_short()};
      missing_ += token.children() - 1;
      at_ = bytes.size() - in.rest().size();
    }
    missing_ = 1;
    const std::size_t size = std::exchange(at_, 0);
    auto message = read_encoded(WireEncoding::msgpack, bytes.substr(0, size), nullptr);
    if (!message) return {.is_invalid = true};
    scalars_ = message->fields.is_structured() ? 0 : scalars_ + 1;
    if (scalars_ > kMaxMsgpackScalarsInARow) return {.is_invalid = true};
    if (scalars_ == 0) is_guess_ = false;
    return {size, std::move(message)};
  }

 private:
  // Nearly all bytes are MessagePack, so a guess needs more evidence. A map with a text as its
  // first key is enough. Other containers must not look like a length and its payload, as
  // "94 01 08 03 10" (a varint and a protobuf) and "94 00 00 00" (little-endian) do.
  bool is_likely_start(std::string_view bytes) const {
    using Type = MsgpackToken::Type;
    WireCursor in(bytes);
    const MsgpackToken first = next_msgpack_token(in);
    if (in.is_short()) return true;
    const auto is_words = [&](const MsgpackToken& text) {
      const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
      return std::ranges::all_of(in.rest().substr(0, std::min<std::size_t>(text.size, 8)),
                                 is_printable);
    };
    if (first.type == Type::text) return is_words(first);
    if (first.type == Type::scalar) return static_cast<std::uint8_t>(bytes[0]) < 0x80;
    if (first.children() == 0) return false;
    const MsgpackToken second = next_msgpack_token(in);
    if (in.is_short()) return true;
    if (first.type == Type::map && second.type == Type::text)
      return second.size > 0 && is_words(second);
    if (scalars_ > 0 || first.size > 32) return false;
    if (second.type == Type::text) return is_words(second);
    // A key that is a number, or the first item of a list, is a small one such as a type or a term.
    const auto second_byte = static_cast<std::uint8_t>(bytes[1]);
    const bool is_nested = first.type == Type::array && second.children() > 0 && second.size < 32;
    if (second_byte > 15 && !is_nested) return false;
    if (bytes.size() >= 4 && bytes[2] == 0 && bytes[3] == 0) return false;
    if (bytes.size() < 3 || second_byte == 0 || is_nested) return true;
    if (bytes.size() >= 4 && (bytes[2] & 0xf0) == 0x80 && (bytes[3] & 0xe0) == 0xa0) {
      return first.type == Type::array && second_byte > 8;
    }
    return std::string_view("\x08\x0a\x10\x12{").find(bytes[2]) == std::string_view::npos;
  }

  bool is_guess_;
  int scalars_ = 0;
  std::size_t at_ = 0;
  std::uint64_t missing_ = 1;  // The current value needs this many more tokens.
};

}  // namespace

std::optional<Json> read_msgpack_value(std::string_view bytes) {
  WireCursor in(bytes);
  std::uint64_t values = 0;
  Json value = next_msgpack_value(in, 0, values);
  if (!in.is_ok() || in.has_more()) return std::nullopt;
  return value;
}

std::unique_ptr<ValueDecoder> make_msgpack_decoder(bool is_guess) {
  return std::make_unique<MsgpackStreamDecoder>(is_guess);
}

}  // namespace faultline::messages
