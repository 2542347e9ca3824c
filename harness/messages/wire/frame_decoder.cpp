// Reads payloads that have a header in front, or a length and perhaps a type byte.
#include <charconv>

#include "harness/messages/wire/proto_schema.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxGuessedFrameBytes = 8192;

std::uint64_t length_in_header(WireCursor& in, const FrameHeader& header) {
  WireCursor field(in.take(header.bytes));
  field.take(header.length_at);
  const std::size_t width = std::min<std::size_t>(header.length_bytes, 8);
  const std::uint64_t length =
      header.is_little_endian ? field.little_endian(width) : field.big_endian(width);
  if (!field.is_ok() || width < header.length_bytes) in.fail();
  return length;
}

// The number may be padded, and may have a line end or the signs of a netstring around it.
std::uint64_t length_in_digits(WireCursor& in) {
  constexpr std::size_t kMaxChars = 32;
  const std::string_view front = in.rest().substr(0, kMaxChars);
  const std::size_t begin = front.find_first_not_of(" \r\n,");
  const std::size_t end = front.find_first_not_of("0123456789", begin);
  const std::size_t payload = front.find_first_not_of(" \r\n:", end);
  std::uint64_t length = 0;
  if (payload == std::string_view::npos && front.size() < kMaxChars) {
    in.take(kMaxChars);  // More bytes must come.
  } else if (payload == std::string_view::npos ||
             std::from_chars(front.data() + begin, front.data() + end, length).ec != std::errc()) {
    in.fail();
  } else {
    in.take(payload);
  }
  return length;
}

std::uint64_t next_frame_length(WireCursor& in, const WireFormat& format) {
  switch (format.length) {
    case WireFormat::Length::in_header: return length_in_header(in, format.header);
    case WireFormat::Length::big8: return in.big_endian(8);
    case WireFormat::Length::little8: return in.little_endian(8);
    case WireFormat::Length::big4: return in.big_endian(4);
    case WireFormat::Length::little4: return in.little_endian(4);
    case WireFormat::Length::big2: return in.big_endian(2);
    case WireFormat::Length::digits: return length_in_digits(in);
    default: return in.varint();
  }
}

// Returns whether a first payload may begin with these bytes, of which there is at least one.
bool could_begin_payload(WireEncoding encoding, std::string_view bytes) {
  const auto first = static_cast<std::uint8_t>(bytes[0]);
  if (encoding == WireEncoding::json) return first == '{' || first == '[';
  if (encoding == WireEncoding::protobuf) return first < 0x80 && could_begin_protobuf(bytes);
  if (encoding == WireEncoding::gob || encoding == WireEncoding::worded_json) {
    return !make_decoder({encoding}, true, nullptr)->next(bytes.substr(0, 8)).is_invalid;
  }
  return (first > 0x80 && first < 0xa0) || (first >= 0xdc && first <= 0xdf);
}

Beginning beginning_of_payload(WireEncoding encoding, std::string_view bytes) {
  if (encoding == WireEncoding::protobuf) {
    return could_begin_protobuf(bytes, bytes.size()) ? Beginning::possible : Beginning::impossible;
  }
  const auto decoder = make_decoder({encoding}, false, nullptr);
  while (!bytes.empty()) {
    const DecodedValue decoded = decoder->next(bytes);
    if (decoded.is_invalid || decoded.message) return Beginning::impossible;
    if (decoded.used == 0) return decoder->beginning(bytes);
    bytes.remove_prefix(decoded.used);
  }
  return Beginning::possible;
}

// Skips a header that has no length.
class HeaderSkippingDecoder final : public ValueDecoder {
 public:
  HeaderSkippingDecoder(std::size_t header_bytes, bool is_json,
                        std::unique_ptr<ValueDecoder> payloads)
      : header_bytes_(header_bytes),
        is_json_(is_json),
        at_(header_bytes),
        payloads_(std::move(payloads)) {}

  DecodedValue next(std::string_view bytes) override {
    // A line end may follow JSON, but a header may begin with the same byte.
    if (is_json_ && at_ == header_bytes_ && bytes.size() > header_bytes_ &&
        (bytes[0] == '\n' || bytes[0] == '\r') && bytes[header_bytes_] != '{' &&
        bytes[header_bytes_] != '[') {
      return {.used = 1};
    }
    while (at_ < bytes.size()) {
      DecodedValue decoded = payloads_->next(bytes.substr(at_));
      if (decoded.used == 0) return decoded;
      at_ += decoded.used;
      if (decoded.message) return {std::exchange(at_, header_bytes_), std::move(decoded.message)};
    }
    return {};
  }

  Beginning beginning(std::string_view bytes) const override {
    return at_ < bytes.size() ? payloads_->beginning(bytes.substr(at_)) : Beginning::possible;
  }

 private:
  std::size_t header_bytes_;
  bool is_json_;
  std::size_t at_;
  std::unique_ptr<ValueDecoder> payloads_;
};

class LengthFrameDecoder final : public ValueDecoder {
 public:
  LengthFrameDecoder(WireFormat format, bool is_guess, const ProtoSchema* schema)
      : format_(format), is_guess_(is_guess), schema_(schema) {}

  DecodedValue next(std::string_view bytes) override {
    WireCursor in(bytes);
    const auto [type, size] = next_front(in);
    if (!in.is_ok()) return {.is_invalid = !in.is_short()};
    if (format_.type_byte == TypeByte::after) in.byte();
    const std::string_view payload = in.rest().substr(0, size);
    // Any two bytes are a short length, so a first message with one must be small to be believed.
    const bool is_short_length = format_.length >= WireFormat::Length::big2;
    const bool is_weak = is_short_length && format_.encoding != WireEncoding::json;
    if (is_guess_ && is_weak && size > kMaxGuessedFrameBytes) return {.is_invalid = true};
    if (is_guess_ && !is_likely(payload, size)) return {.is_invalid = true};
    in.take(size);
    if (in.is_short()) return {};
    auto message = size == 0 ? std::optional(empty_message())
                             : read_encoded(format_.encoding, payload, schema_);
    if (!message) return {.is_invalid = true};
    is_guess_ = false;
    if (format_.type_byte != TypeByte::none) message->kind = "type-" + std::to_string(type);
    return {bytes.size() - in.rest().size(), std::move(message)};
  }

  Beginning beginning(std::string_view bytes) const override {
    WireCursor in(bytes);
    const std::uint64_t size = next_front(in).size;
    if (format_.type_byte == TypeByte::after) in.byte();
    if (!in.is_ok()) return Beginning::possible;
    const Beginning found = beginning_of_payload(format_.encoding, in.rest());
    // The length may count a line end that follows a complete value.
    return size <= in.rest().size() + 2 ? std::max(found, Beginning::possible) : found;
  }

 private:
  using TypeByte = WireFormat::TypeByte;
  struct Front {
    unsigned type = 0;
    std::uint64_t size = 0;  // It counts only the payload.
  };

  // Leaves the cursor right after the length.
  Front next_front(WireCursor& in) const {
    unsigned type = format_.type_byte == TypeByte::before ? in.byte() : 0;
    const std::size_t before_length = in.rest().size();
    const std::uint64_t size = next_frame_length(in, format_);
    const std::size_t counted = (format_.counts_itself ? before_length - in.rest().size() : 0) +
                                (format_.counts_type_byte ? 1 : 0);
    if (size < counted || size > kMaxMessageBytes) in.fail();
    if (format_.type_byte == TypeByte::after) type = WireCursor(in.rest()).byte();
    return {type, size - counted};
  }

  WireMessage empty_message() const {
    return read_encoded(format_.encoding, {}, schema_).value_or(WireMessage{});
  }

  // Lines of text such as "PING 1\r\n" are often a valid length and protobuf. A real protobuf that
  // is all text begins with a string in field 1, whose tag is a line feed.
  bool is_likely(std::string_view payload, std::size_t size) const {
    const bool may_be_empty = format_.length == WireFormat::Length::in_header &&
                              format_.encoding == WireEncoding::protobuf;
    if (payload.empty()) return size > 0 || may_be_empty;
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

std::optional<WireMessage> read_encoded(WireEncoding encoding, std::string_view bytes,
                                        const ProtoSchema* schema) {
  std::optional<Json> fields;
  switch (encoding) {
    case WireEncoding::json: fields = read_json_value(bytes); break;
    case WireEncoding::gob: return read_gob_value(bytes);
    case WireEncoding::worded_json: return read_worded_json_value(bytes);
    case WireEncoding::msgpack: fields = read_msgpack_value(bytes); break;
    default:
      fields = schema != nullptr ? schema->read(schema->root_type(), bytes) : read_protobuf(bytes);
  }
  if (!fields) return std::nullopt;
  return WireMessage{.fields = std::move(*fields),
                     .is_protobuf = encoding == WireEncoding::protobuf};
}

std::unique_ptr<ValueDecoder> make_decoder(WireFormat format, bool is_guess,
                                           const ProtoSchema* schema) {
  if (format.header.bytes > 0 && format.length != WireFormat::Length::in_header) {
    const std::size_t header_bytes = std::exchange(format.header, {}).bytes;
    return std::make_unique<HeaderSkippingDecoder>(header_bytes,
                                                   format.encoding == WireEncoding::json,
                                                   make_decoder(format, is_guess, schema));
  }
  if (format.length != WireFormat::Length::none) {
    return std::make_unique<LengthFrameDecoder>(format, is_guess, schema);
  }
  switch (format.encoding) {
    case WireEncoding::json: return make_json_decoder();
    case WireEncoding::worded_json: return make_worded_json_decoder(is_guess);
    case WireEncoding::gob: return make_gob_decoder();
    case WireEncoding::msgpack: return make_msgpack_decoder(is_guess);
    default: return make_msgapp_decoder(schema);
  }
}

}  // namespace faultline::messages
