// Names the operations of the nemesis `upgrade`, for the code that shows and judges them.
#pragma once

#include "harness/core/faults/functions.hpp"
#include "harness/core/symbol.hpp"

namespace faultline {

// Waits until the node that was replaced last is up. It has an error if the node does not come up.
inline const Symbol kAwaitUpgrade = Symbol::of("await-upgrade");

}  // namespace faultline
