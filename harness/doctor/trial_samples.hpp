// The operations with which `doctor --target` tries a client, and what their answers must show.
// Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline::doctor {

// Returns an operation of each function that an object may have, on that key. In this order each
// one finds something. `appends`: transactions append to lists, and do not write registers.
std::vector<Op> sample_operations(std::string_view object, std::int64_t key, bool appends);

// Returns what an answer lacks after the samples before it, or an empty text. `written` is the
// value that a register must have.
std::string missing_in_answer(std::string_view object, const Op& done, const Value& written);

}  // namespace faultline::doctor
