// FaultChains: a nemesis that says itself when it acts, since its faults must follow each other
// closely: a node is started, and killed again while it recovers.
#pragma once

#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"

namespace faultline {

class FaultChains {
 public:
  struct Step {
    Duration gap = 0;  // since the latest op of the nemesis
    Op op;
    int writes = 0;  // The gap begins when clients have written so often, or cannot.
  };

  virtual ~FaultChains() = default;
  // Returns whether a chain has begun and not ended. No other nemesis acts meanwhile.
  virtual bool is_in_chain() const = 0;
  // Returns the next step of that chain, or the first one of a new chain. It has no effect but on
  // `rng`. Under load, more chains go for what only many operations bring about, such as snapshots.
  virtual Step next_step(Rng& rng, bool is_under_load) const = 0;
};

}  // namespace faultline
