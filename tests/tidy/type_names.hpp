// The rule that each type has its own qualified name. The linker silently takes the inline
// functions of two such types for the same, so a build without inlining may crash. Pure functions.
#pragma once

#include "tests/tidy/rules.hpp"
#include "tests/tidy/tree.hpp"

namespace faultline::tidy {

// Finds a class, struct, union or enum that two files define in the same named namespace.
Findings check_type_names(const Tree& tree);

}  // namespace faultline::tidy
