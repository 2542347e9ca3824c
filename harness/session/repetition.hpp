// Repetition: the arguments of begin_run() with which a recorded run is done again. A plain value.
#pragma once

#include <optional>

#include "harness/recordings/recorded_run.hpp"
#include "harness/session/single_run.hpp"

namespace faultline {

struct Repetition {
  std::optional<Schedule> schedule;
  RunStart start = {};
  bool follows_history = false;  // The schedule was made from the recorded operations.

  static Repetition of_history(const History& history);
  // For a run that was interrupted or killed. It ends where that one did.
  static Repetition of_unfinished(const RecordedRun& recorded, const History& history);

  const Schedule* given() const { return schedule ? &*schedule : nullptr; }
};

}  // namespace faultline
