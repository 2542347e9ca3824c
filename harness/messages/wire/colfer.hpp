// Reads a record in Colfer, in which dragonboat encodes its entries, without a schema. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// Returns an object with the keys "0", "1" and so on, or nullopt. The record must begin with its
// field 0, and have only numbers, except that its last field may be bytes.
std::optional<Json> read_colfer(std::string_view bytes);

}  // namespace faultline::messages
