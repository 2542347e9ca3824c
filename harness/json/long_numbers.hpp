// The numbers of a JSON text that lose digits in the parser, so that two of them could pass for
// one. Pure functions.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/json/json_value.hpp"

namespace faultline {

// Returns the numbers that neither 64 bits nor a double can hold.
std::vector<std::string_view> long_numbers_in(std::string_view json);

// Works like any_value(json), but takes a large float such as 6.02e23, too, unless the text that
// was parsed has a long number.
std::optional<Value> any_value(const Json& json, std::string_view source);

}  // namespace faultline
