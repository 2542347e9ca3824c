// Reads payloads that have a length, and perhaps a type byte, in front.
#include "harness/messages/wire/proto_schema.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxGuessedFrameBytes = 8192;

std::uint64_t next_frame_length(WireCursor& in, WireFormat::Length length) {
  switch (length) {
    case WireFormat::Length::big8: return in.big_endian(8);
    case WireFormat::Length::little8: return in.little_endian(8);
    case WireFormat::Length::big4: return in.big_endian(4);
    case WireFormat::Length::little4: return in.little_endian(4);
    case WireFormat::Length::big2: return in.big_endian(2);
    default: return in.varint();
  }
}

// Returns whether a first payload may begin with these bytes, of which there is at least one.
bool could_begin_payload(WireEncoding encoding, std::string_view bytes) {
  const auto first = static_cast<std::uint8_t>(bytes[0]);
  if (encoding == WireEncoding::json) return first == '{' || first == '[';
  if (encoding == WireEncoding::protobuf) return first < 0x80 && could_begin_protobuf(bytes);
  if (encoding == WireEncoding::gob)
    return !make_gob_decoder()->next(bytes.substr(0, 8)).is_invalid;
  return (first > 0x80 && first < 0xa0) || (first >= 0xdc && first <= 0xdf);
}

class LengthFrameDecoder final : public ValueDecoder {
 public:
  LengthFrameDecoder(WireFormat format, bool is_guess, const ProtoSchema* schema)
      : format_(format), is_guess_(is_guess), schema_(schema) {}

  DecodedValue next(std::string_view bytes) override {
    using TypeByte = WireFormat::TypeByte;
    WireCursor in(bytes);
    unsigned type = format_.type_byte == TypeByte::before ? in.byte() : 0;
    const std::size_t before_length = in.rest().size();
    std::uint64_t size = next_frame_length(in, format_.length);
    if (!in.is_ok()) return {.is_invalid = !in.is_short()};
    const std::size_t counted = (format_.counts_itself ? before_length - in.rest().size() : 0) +
                                (format_.counts_type_byte ? 1 : 0);
    if (size < counted || size > kMaxMessageBytes) return {.is_invalid = true};
    size -= counted;
    if (format_.type_byte == TypeByte::after) type = in.byte();
    const std::string_view payload = in.rest().substr(0, size);
    // Any two bytes are a short length, so a first message with one must be small to be believed.
    const bool is_short_length = format_.length >= WireFormat::Length::big2;
    const bool is_weak = is_short_length && format_.encoding != WireEncoding::json;
    if (is_guess_ && is_weak && size > kMaxGuessedFrameBytes) return {.is_invalid = true};
    if (is_guess_ && !is_likely(payload, size)) return {.is_invalid = true};
    in.take(size);
    if (in.is_short()) return {};
    auto message = size == 0 ? std::optional(empty_message())
                             : read_payload(format_.encoding, payload, schema_);
    if (!message) return {.is_invalid = true};
    is_guess_ = false;
    if (format_.type_byte != TypeByte::none) message->kind = "type-" + std::to_string(type);
    return {bytes.size() - in.rest().size(), std::move(message)};
  }

 private:
  WireMessage empty_message() const {
    return read_payload(format_.encoding, {}, schema_).value_or(WireMessage{});
  }

  // Lines of text such as "PING 1\r\n" are often a valid length and protobuf. A real protobuf that
  // is all text begins with a string in field 1, whose tag is a line feed.
  bool is_likely(std::string_view payload, std::size_t size) const {
    if (payload.empty()) return size > 0;
    if (!could_begin_payload(format_.encoding, payload)) return false;
    if (format_.encoding != WireEncoding::protobuf || payload[0] == '\n') return true;
    const std::size_t sample = std::min<std::size_t>(size, 32);
    return payload.size() < sample || !is_plain_text(payload.substr(0, sample));
  }

  WireFormat format_;
  bool is_guess_;
  const ProtoSchema* schema_;
};

}  // namespace

std::optional<WireMessage> read_payload(WireEncoding encoding, std::string_view bytes,
                                        const ProtoSchema* schema) {
  std::optional<Json> fields;
  switch (encoding) {
    case WireEncoding::json: fields = read_json_value(bytes); break;
    case WireEncoding::gob: fields = read_gob_value(bytes); break;
    case WireEncoding::msgpack: fields = read_msgpack_value(bytes); break;
    default:
      fields = schema != nullptr ? schema->read(schema->root_type(), bytes) : read_protobuf(bytes);
  }
  if (!fields) return std::nullopt;
  return WireMessage{.fields = std::move(*fields),
                     .is_protobuf = encoding == WireEncoding::protobuf};
}

std::unique_ptr<ValueDecoder> make_frame_decoder(WireFormat format, bool is_guess,
                                                 const ProtoSchema* schema) {
  return std::make_unique<LengthFrameDecoder>(format, is_guess, schema);
}

}  // namespace faultline::messages
