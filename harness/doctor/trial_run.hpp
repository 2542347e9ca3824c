// Makes a stored run of a trial that has found something, so that `replay`, `shrink` and `explain`
// can work on it. For the main thread.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/session/single_run.hpp"

namespace faultline::doctor {

struct TrialRun {
  TestPlan plan;
  StoredRun stored;
};

// Plays the kTrialCallsFile in `directory` with a few seeds, up to the first one that fails, and
// keeps only the last run. Returns nullopt if the trial has left no such file. Throws UsageError if
// the target cannot play it, and SystemError.
std::optional<TrialRun> play_trial_calls(TestPlan plan, const std::filesystem::path& directory,
                                         const std::string& results);

}  // namespace faultline::doctor
