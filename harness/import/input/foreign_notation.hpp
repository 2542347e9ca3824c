// Why a text that holds operations is no history: they are in the notation in which a program shows
// its own objects, or a log its parts. Pure function.
#pragma once

#include <optional>
#include <string_view>

#include "harness/store/source.hpp"

namespace faultline {

// Looks at the first lines. Nothing: it is none of these.
std::optional<Fault> foreign_notation(std::string_view text);

}  // namespace faultline
