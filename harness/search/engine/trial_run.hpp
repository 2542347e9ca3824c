// Carries out one trial in this process: runs it, judges it, and stores it if it is to be kept. The
// history that was judged is the one that is stored, so no run is repeated only to be stored.
#pragma once

#include <chrono>
#include <functional>

#include "harness/search/engine/disk_reserve.hpp"
#include "harness/search/engine/trial.hpp"

namespace faultline {

struct TrialSetting {
  std::chrono::system_clock::time_point begun;  // names the run's directory
  const DiskReserve& reserve;
  // Gets the outcome that holds if this process is killed from now on.
  std::function<void(const TrialOutcome&)> so_far;
  // Gets true when a violation is known and not yet stored, and false when it is stored.
  std::function<void(bool)> set_storing;
};

// Sets all of the outcome but `output`, `is_overdue` and `was_cut_short`. What the run throws is
// its trouble, unless that is a bug of ours. It uses the checkpoints of Checkpoints::Use.
TrialOutcome run_trial(const Trial& trial, const TrialSetting& setting);

}  // namespace faultline
