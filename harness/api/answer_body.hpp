// Reads the body of an answer, so that its parts can be compared. A pure function.
#pragma once

#include <string>

#include "harness/json/json_value.hpp"

namespace faultline::api {

// Returns the JSON. Several lines of it (NDJSON) become a list, and a number with more digits than
// we can hold becomes a text. Any other body is one text. With `is_list`, a single line is a list,
// too.
Json body_of_answer(const std::string& text, bool is_list = false);

}  // namespace faultline::api
