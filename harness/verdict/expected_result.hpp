// Compares the result of an operation with the field `returns` of a scenario. A pure function.
#pragma once

#include "harness/core/value.hpp"

namespace faultline {

// Returns whether `expected` is a spelling of the result. YAML hands over `nil`, `07`, `7.0` and
// `[1 2]` as texts, and these count as the values that they spell unless the result is a text
// itself. The members of a set may come in any order.
bool is_expected_result(const Value& expected, const Value& result, bool is_set);

}  // namespace faultline
