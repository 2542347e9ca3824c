// Names the operation of the nemesis that waits for nodes which are still starting.
#pragma once

#include "harness/core/symbol.hpp"

namespace faultline {

// It breaks nothing and has no value. It has an error if a node is still not ready when it ends.
inline const Symbol kAwaitReady = Symbol::of("await-ready");

}  // namespace faultline
