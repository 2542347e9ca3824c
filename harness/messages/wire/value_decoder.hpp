// ValueDecoder: takes one value after another from a stream in a known format. This header lists
// all formats, and each has a source file of its own. One thread.
#pragma once

#include <memory>
#include <optional>

#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {

// If nothing is used and nothing is invalid, the decoder needs more bytes.
struct DecodedValue {
  std::size_t used = 0;
  std::optional<WireMessage> message = {};  // A definition of a type or a heartbeat has none.
  bool is_invalid = false;
};

// This says whether some bytes are the beginning of one value. Only JSON can be certain, since in
// the other encodings a wrong length hides any bytes that follow it.
enum class Beginning : std::uint8_t { impossible, possible, certain };

class ValueDecoder {
 public:
  virtual ~ValueDecoder() = default;
  // `bytes` are all that earlier calls have not used. The decoder does not scan them twice.
  virtual DecodedValue next(std::string_view bytes) = 0;
  // Takes the bytes for which next() needs more, and examines them more closely than that does.
  virtual Beginning beginning(std::string_view /*bytes*/) const { return Beginning::possible; }
};

enum class WireEncoding : std::uint8_t { json, worded_json, gob, msgpack, protobuf, etcd_msgapp };

struct WireFormat {
  enum class Length : std::uint8_t {
    none,
    in_header,
    big8,
    little8,
    big4,
    little4,
    big2,
    varint,
    digits
  };
  enum class TypeByte : std::uint8_t { none, before, after };

  WireEncoding encoding = WireEncoding::json;
  Length length = Length::none;
  TypeByte type_byte = TypeByte::none;
  bool counts_itself = false;
  bool counts_type_byte = false;
  FrameHeader header = {};  // It has no bytes unless the user has described it.
};

std::unique_ptr<ValueDecoder> make_json_decoder();
std::unique_ptr<ValueDecoder> make_gob_decoder();
std::unique_ptr<ValueDecoder> make_msgapp_decoder(const ProtoSchema* schema);
// With `is_guess`, the first value must also be one that a real protocol would begin with.
std::unique_ptr<ValueDecoder> make_msgpack_decoder(bool is_guess);
std::unique_ptr<ValueDecoder> make_worded_json_decoder(bool is_guess);
// Returns the decoder for any format, which may have a length or a header in front of its values.
std::unique_ptr<ValueDecoder> make_decoder(WireFormat format, bool is_guess,
                                           const ProtoSchema* schema);

// Each of these returns nullopt unless the bytes are exactly one value.
std::optional<Json> read_json_value(std::string_view bytes);
std::optional<Json> read_msgpack_value(std::string_view bytes);
std::optional<WireMessage> read_gob_value(std::string_view bytes);
std::optional<WireMessage> read_worded_json_value(std::string_view bytes);
// A protobuf has the root type of the schema, which may be null.
std::optional<WireMessage> read_encoded(WireEncoding encoding, std::string_view bytes,
                                        const ProtoSchema* schema);

}  // namespace faultline::messages
