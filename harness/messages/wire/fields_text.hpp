// Shows the fields of a message to a person. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "harness/json/json_value.hpp"

namespace faultline::messages {

// Returns one line of at most `max` printable ASCII characters, such as
// "{Term:2 Entries:[{Index:7}]}". Fields that are null are left out. Bytes are shown as a quoted
// text, as a nested protobuf, or as "<12 bytes>". If the line is too long, lists lose their later
// items and then inner values become "[...]", so that the outer fields keep their values.
std::string fields_text(const Json& fields, std::size_t max);

}  // namespace faultline::messages
