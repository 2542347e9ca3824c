// Values as people write them without the signs of JSON: write, 3, nil, 'a b', [1 2 3]. Pure
// functions.
#pragma once

#include <string_view>

#include "harness/import/records/record.hpp"

namespace faultline::formats {

// Returns a number, a boolean, nil, a list of these, or a text. A value in quotes stays a text;
// `record` keeps it if it has escapes.
Edn bare_value(std::string_view value, Record& record);

std::string_view without_blanks(std::string_view text);

}  // namespace faultline::formats
