// The operations of the nemesis slow-disk, and the power that they need.
#pragma once

#include <string>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/nemesis.hpp"
#include "harness/core/node_numbering.hpp"

namespace faultline {

// A sync that has begun outlasts the heal, so it must be short against the recovery bound.
inline constexpr int kMaxSyncMs = 2000;

// The lengths are about those of a few messages, of a few heartbeats, and of an election.
inline Op draw_slow_disk(NodeId node, Rng& rng) {
  const int ms = rng.pick(std::vector{50, 500, kMaxSyncMs, kMaxSyncMs});
  return invocation(kSlowDisk, node_name(node) + "=" + std::to_string(ms));
}

// An environment can slow disks down if its ProcessPower is a SlowDiskPower, too.
class SlowDiskPower {
 public:
  virtual ~SlowDiskPower() = default;
  // From now on a sync takes up to so long, also after a restart. With 0 it is as fast as usual.
  virtual void slow_down_disk(NodeId node, Duration longest_sync) = 0;
};

}  // namespace faultline
