// impossible_order: lines in which ops end before they begin, as in what a search exports with the
// newest first, or in what was sorted as text. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline {

// If the ops cannot have happened in the order of the lines, but can in that of their times: their
// positions in the latter.
std::optional<std::vector<std::size_t>> order_instead(const History& ops);

}  // namespace faultline
