// value_text: a value as a text, so that it stays one value where it goes. Pure.
#pragma once

#include <string>

#include "harness/core/value.hpp"
#include "targets/engine/folder/template.hpp"

namespace faultline::folder {

// An integer has its digits, a text is itself, all else is JSON; quoted as is asked for.
std::string value_text(const Value& value, Quoting quoting);

}  // namespace faultline::folder
