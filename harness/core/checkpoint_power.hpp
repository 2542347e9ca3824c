// The power to save a run and to go on from there as another one: an environment has it if its
// ProcessPower is a CheckpointPower, too.
#pragma once

#include "harness/core/time.hpp"

namespace faultline {

class CheckpointPower {
 public:
  struct Crossing {
    bool is_other_run = false;  // The run's directory has another plan or schedule now.
    Time next = kNever;         // Then the next checkpoint is wanted.
  };

  virtual ~CheckpointPower() = default;
  // Lets the environment save the world here. It then returns once for each run that goes on from
  // the checkpoint. Call it when the target is up, and then at the time that it has named.
  virtual Crossing offer_checkpoint() = 0;
};

}  // namespace faultline
