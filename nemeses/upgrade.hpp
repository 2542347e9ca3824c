// upgrade: replaces the nodes one by one with the next version of their system, in a random order
// and by the rules of the target. The cluster stays mixed for a third of the run at least.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// The operations are `upgrade`, `downgrade` and kAwaitUpgrade. The first two wait a little
// for the node to come up, unless their value ends in "no-wait". One that the rules forbid at that
// moment does nothing, and its error says why. Returns an error if the run has no two versions.
Result<std::unique_ptr<Nemesis>> make_upgrade(const NemesisContext& context);

}  // namespace faultline
