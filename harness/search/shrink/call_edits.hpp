// The edits that `shrink` makes to the arguments of the calls of an API. Pure functions.
#pragma once

#include <vector>

#include "harness/core/op.hpp"
#include "harness/search/shrink/draft.hpp"

namespace faultline {

// Each of these returns the draft with one call changed, for every such change.

// A call may be needed only because a later one has taken a small number from its answer. This puts
// in the numbers that the answers had in `history`.
std::vector<Draft> with_fewer_references(const Draft& draft, const History& history);
std::vector<Draft> with_one_argument_less(const Draft& draft);

}  // namespace faultline
