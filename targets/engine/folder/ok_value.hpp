// What an ok must carry, by the object that the workload works on: so that a client which answers
// in another shape is found out, and never taken for a system that lost something. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "harness/core/op.hpp"
#include "harness/core/result.hpp"

namespace faultline::folder {

// Clients work on this object if a user's model judges them. A result is then any JSON, and is
// recorded as it was given.
inline constexpr std::string_view kOfOwnModel = "any JSON";

// The value of the completion, of what the client said (nothing, if it said none). `object` as in
// Workload::object(). Error: what it should have said: "a list of integers".
Result<Value> ok_value(std::string_view object, const Op& op, const Value& said);
std::string expected_value(std::string_view object, const Op& op);

// Whether it says what the op did not: a read does, a write does not.
bool returns_value(std::string_view object, const Op& op);

// What it is of something that was never written: 0, an empty list, or nothing.
Value value_of_none(std::string_view object, const Op& op);

// Whether the op can change nothing, not even what the next one returns: a read, or a transaction
// of reads alone, but no watch.
bool is_pure_read(const Op& op);

}  // namespace faultline::folder
