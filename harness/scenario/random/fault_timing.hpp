// When the next fault strikes, or the present one is healed. Pure functions.
#pragma once

#include <optional>

#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// Half of the faults and heals come in the wake of the one before, while the cluster still reels
// from it: elections are short, and that is when they can be hurt. `mean` is that of all gaps.
Duration draw_gap(Rng& rng, Duration mean);

// How the latest op of the nemesis left the cluster.
enum class Aftermath {
  healthy,  // nothing is broken
  // Nothing is broken, but it is busy with what was done to it, as with a compaction, or with what
  // a node has missed for long.
  passing,
  broken,
  // Something has been broken for long already. What has lasted longer takes longer to mend: TCP
  // waits twice as long before each time that it tries again.
  lasted,
};

// Gaps that only runs of real programs have, where elections, leases and sessions last for seconds
// and little happens in a millisecond. Nothing: most of the time; then draw_gap() says it.
// * Two thirds of the faults last 2 to 6 times `mean`, which outlasts all of these. Connections
//   survive most of them, so that a node comes back to what it has missed.
// * Others come within 10 ms, or within 200 ms, by when a program has written what it did to its
//   disk: mostly after something that is over soon.
std::optional<Duration> draw_unusual_gap(Rng& rng, Duration mean, Aftermath aftermath);

}  // namespace faultline
