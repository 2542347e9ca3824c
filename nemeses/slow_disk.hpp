// slow-disk: the syncs of one node take long, and nothing fails. Every system must survive that.
// It stretches a vote, a snapshot or a catch-up, so that other faults fall into the middle of it.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// Its ops are slow-disk, with a node and the milliseconds that a sync takes at most, as in
// "n2=500", and speed-up-disks. Returns an error if the environment has no power over disks.
Result<std::unique_ptr<Nemesis>> make_slow_disk(const NemesisContext& context);

}  // namespace faultline
