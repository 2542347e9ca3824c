// Checks a fix for `faultline replay`: tries fresh seeds after the program of a failed run has
// changed, and says whether the bug is gone. For the main thread.
#pragma once

#include <cstddef>
#include <string>

#include "harness/cli/replay_output.hpp"

namespace faultline::cli {

struct FixReplay {
  const RecordedRun& recorded;
  const History& history;
  const Report& report;         // of the recorded run
  const StoredRun& repetition;  // with the changed program
  std::string results;
  std::size_t jobs = 1;
  Duration limit = 0;
};

// Returns the recorded operations and faults, for a cluster that may behave differently.
Schedule schedule_to_follow(const RecordedRun& recorded, const History& history);

// The recorded run stays the latest one, so that the user can edit the program and ask again.
Verdict ask_whether_fixed(const FixReplay& replay, ReplayOutput& output);

}  // namespace faultline::cli
