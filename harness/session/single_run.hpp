// SingleRun: one test from beginning to end: run, recorded, judged. It goes into a directory of its
// own under `results`, as a user keeps it, or in the simulator into memory, which leaves nothing
// behind. Searches do not call these functions, but give trials to
// harness/search/engine/runner.hpp. One thread at a time.
//
// With a schedule that is run, instead of what workload and nemesis would come up with; a directory
// then keeps it, as schedule.jsonl. All throw UsageError if the plan's parts do not fit together,
// and SystemError if the machine or the target refuses.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/point_coverage.hpp"
#include "harness/run/schedule.hpp"
#include "harness/session/judge.hpp"
#include "harness/session/progress.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

struct StoredRun {
  RunDirectory run;
  Judgement judgement;
  Tally tally;
  double wall_seconds = 0;  // of it all
  double cpu_seconds = 0;   // with that of all nodes and clients
};

struct RunStart {
  std::chrono::system_clock::time_point time = std::chrono::system_clock::now();  // names the run
  std::function<void(const RunDirectory&)> created = nullptr;  // is called before it has any file
};

StoredRun run_stored(const TestPlan& plan, const std::string& results,
                     const Schedule* schedule = nullptr, const RunStart& start = {});

// These are the steps of run_stored() before the history is judged. The first one makes the run's
// directory, with what is to be run.
RunDirectory begin_run(const TestPlan& plan, const std::string& results, const Schedule* schedule,
                       const RunStart& start = {});
Tally record_into(const RunDirectory& run, const TestPlan& plan, const Schedule* schedule);
RecordedHistory read_history(const RunDirectory& run);

// Does what record_into() does, but always in this process: `faultline record` calls it in virtual
// time. `reread` returns what is in the directory now, which is another run if this one has gone on
// from a checkpoint.
Tally record_run(const TestPlan& plan, const Schedule* schedule, const RunDirectory& run,
                 const std::function<ScheduledTest()>& reread = nullptr);

struct RunInMemory {
  History history;
  Report report;  // as of judge()
  Tally tally;
  PointCoverage points = {};
  std::vector<std::vector<std::string>> logs = {};  // by node
  std::string steps = {};                           // of a scenario, a line for each
  std::string survey = {};
};

// Runs a test of the simulator without storing it.
RunInMemory run_in_memory(const TestPlan& plan, const Schedule* schedule = nullptr);
// Writes the files that record_into() would have written, so that the run need not be repeated.
void write_recording(const RunInMemory& done, const RunDirectory& run);

}  // namespace faultline
