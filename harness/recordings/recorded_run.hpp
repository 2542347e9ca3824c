// RecordedRun: a run as it is stored, opened to be judged, replayed or shrunk. A plain value.
#pragma once

#include <optional>
#include <string>

#include "harness/plan/plan.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Where runs are kept unless --results says otherwise.
inline constexpr const char* kResultsRoot = "results";

struct RecordedRun {
  RunDirectory run;
  TestPlan plan;
  std::optional<Schedule> schedule;  // that it ran from
};

// The run that `which` names (see RunDirectory::open; nothing: the latest) below `results`. Throws
// UsageError if there is none, or if its plan or schedule cannot be read; `command` is who asks.
RecordedRun open_recorded(const std::string& command, const std::string& results,
                          const std::optional<std::string>& which);

// Puts the secrets that `export` took out of the plan back into it. Throws UsageError if the run
// lacks a secret or a file that it needs to be repeated.
void restore_secrets(RecordedRun& recorded);

// Throws UsageError if the target of the run is neither found by its name nor where it was.
// It also restores the PATH with which the programs of the run were found (run_changes.hpp).
void require_target(const RecordedRun& recorded);

// In test.json: the version of the program that the target's nodes ran, if it is not ours.
inline constexpr const char* kTargetVersion = "target-version";
// The full path of the target's folder, if it is one.
inline constexpr const char* kTargetFolder = "target-folder";

// Its history. Throws UsageError if it cannot be read.
RecordedHistory history_of(const RecordedRun& recorded);

// Why its main phase ended early; empty: it did not, or the history breaks off.
Symbol stop_reason(const History& history);
bool is_whole(const History& history);  // it does not break off

}  // namespace faultline
