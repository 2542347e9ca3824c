// The checks of one step that need no other step: the values of its fields, and which fields go
// together. Each function throws a UsageError that names the place of the mistake.
#pragma once

#include <string>

#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

[[noreturn]] void refuse(Position position, const std::string& what);

void check_value(const Field& field);
// It also moves the condition of a wait to the front, and turns a wait for writes into `writes`.
void check_fields(Step& step);

}  // namespace faultline::scenario
