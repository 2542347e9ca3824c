// Value as JSON, and back. Pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>

#include "harness/core/value.hpp"

namespace faultline {

using Json = nlohmann::ordered_json;

// Nothing is null, a pair or a list an array, text a string.
Json to_json(const Value& value);

// Nothing for what no value can be: an object, true and false, a number that is no integer of 64
// bits, or what is nested deeper than 256 lists.
std::optional<Value> to_value(const Json& json);

// Returns a value for any JSON that is not nested deeper than that. The order of an object's
// members does not matter, and 1.0 is 1.
std::optional<Value> any_value(const Json& json);

}  // namespace faultline
