// What an ok of the object "store" must carry, by function: the answers of a store with revisions
// are lists whose parts have a meaning each. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline::folder {

// All that a client may be asked for; it says itself which of them its system lacks.
std::vector<Symbol> functions_of_store();

bool fits_store(const Op& op, const Value& said);
std::string expected_of_store(const Op& op);  // what it should be: "[revision, 0 or 1]"

}  // namespace faultline::folder
