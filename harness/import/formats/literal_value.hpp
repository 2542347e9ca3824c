// Reads a form as JSON has it, for a user's model: a keyword is a text, and a set a sorted list.
// These pure functions throw std::range_error if a number has too many digits.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn.hpp"

namespace faultline::formats {

using NamedForms = std::vector<std::pair<std::string, const Edn*>>;

Value literal_value(const Edn& form);
Value literal_object(const NamedForms& members);
std::string name_of_member(const Edn& key);

}  // namespace faultline::formats
