// Shrinks one stored run, for `faultline shrink` and at the end of a search: first its steps to a
// short test, and then a run of that test to a schedule. For the main thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "harness/cli/checkpoint_options.hpp"
#include "harness/core/verdict.hpp"
#include "harness/recordings/recorded_run.hpp"

namespace faultline::cli {

struct ShrinkOptions {
  Duration limit = 0;
  std::optional<std::size_t> jobs = {};
  std::optional<std::string> output = {};
  std::optional<std::string> test = {};
  std::optional<std::string> attempts = {};
  std::string results = kResultsRoot;
  CheckpointOptions checkpoints = {};
  bool json = false;
  // A search prints nothing here, never exceeds the limit, and needs no shorter schedule.
  bool is_of_search = false;
  std::string finding = {};  // as finding_name() has it; if empty, the one that gave the reason

  bool prints_text() const { return !json && !is_of_search; }
};

// Stores the results, and notes them in the recorded run (failure_files.hpp). Returns invalid if
// the smallest run has the failure. Throws UsageError if nothing can be made of the run.
Verdict shrink_run(RecordedRun recorded, const ShrinkOptions& options);

}  // namespace faultline::cli
