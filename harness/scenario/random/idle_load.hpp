// Lowers the load while the cluster does not serve. In virtual time an operation that fails costs
// as much processor time as one that succeeds, and under dense faults most of them would fail.
#pragma once

#include "harness/core/generator.hpp"

namespace faultline {

// Gives the operations of `ops`. After a dozen in a row have not succeeded, it gives at most 20 a
// second, until one succeeds again. It gives none while `is_resting`, which must outlive it.
Gen slower_while_failing(Gen ops, const bool& is_resting);

}  // namespace faultline
