// Reads the wire format of Protocol Buffers without a schema. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// Returns an object with the keys "1", "2" and so on. Varints and fixed numbers are unsigned
// numbers, values with a length are binary, and a field that occurs several times is an array.
// Returns nullopt if the bytes are not a message.
std::optional<Json> read_protobuf(std::string_view bytes);

struct ProtobufField {
  std::uint64_t number = 0;
  bool has_length = false;
  std::uint64_t value = 0;      // It is set if the field has no length.
  std::string_view bytes = {};  // They are set if it has one, and point into the message.
};

// Returns the fields in the order of their numbers, or nullopt if the bytes are not a message.
std::optional<std::vector<ProtobufField>> protobuf_fields(std::string_view bytes);

// Returns whether a message with usual field numbers can begin with these bytes. It looks at the
// first `sample` of them.
bool could_begin_protobuf(std::string_view bytes, std::size_t sample = 64);

// Many bytes are a message by accident, but encoders write small numbers of fields, in their order.
// Returns the number of fields if the bytes are such a message, and otherwise 0.
std::size_t count_usual_fields(std::string_view bytes);

}  // namespace faultline::messages
