// Puts the values of operations on a store with revisions (checkers/store/store.hpp) into words.
// Use it through OpText. Pure functions; they return nullopt for a value of another shape.
#pragma once

#include <optional>
#include <string>

#include "harness/core/op.hpp"

namespace faultline {

// Returns what follows the name of the function: "key 3 = 17" for a put.
std::optional<std::string> store_argument(const Op& invoked);
// Returns the answer of an ok: "revision 42" for a put.
std::optional<std::string> store_result(const Op& invoked, const Value& answer);

}  // namespace faultline
