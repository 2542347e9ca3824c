// Opens a payload that lies within a field of another one. Pure.
#pragma once

#include <optional>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// Returns the object or list that `value` holds. A string may hold JSON. A binary value or a string
// in Base64 may hold JSON, gob, MessagePack or, as the last resort, a protobuf, which is read as
// read_protobuf() does. Returns nullopt for all other values.
//
// Many short byte strings are a protobuf by accident, so that result is only a possibility.
std::optional<Json> read_payload(const Json& value);

}  // namespace faultline::messages
