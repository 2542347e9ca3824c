// SingleRun: one test from beginning to end: run, recorded, judged. Either into a directory of its
// own under `results`, as a user keeps it, or in memory, which leaves nothing behind: for those who
// run thousands (campaign, shrink, the finding benchmark). One thread at a time.
//
// With a schedule that is run, instead of what workload and nemesis would come up with; a directory
// then keeps it, as schedule.jsonl. Both throw UsageError if the plan's parts do not fit together,
// and SystemError if the machine or the target refuses.
#pragma once

#include <functional>
#include <string>

#include "harness/core/op.hpp"
#include "harness/run/plan.hpp"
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
  int attempts = 1;
};

StoredRun run_stored(const TestPlan& plan, const std::string& results,
                     const Schedule* schedule = nullptr);

// Like run_stored(), but the history is not judged.
RunDirectory record_stored(const TestPlan& plan, const std::string& results,
                           const Schedule* schedule = nullptr);

// Like run_stored(), but a run for which the machine was too busy is done once more, and the first
// one stays where it is. A violation in a run with checkpoints is confirmed without them.
StoredRun run_patiently(const TestPlan& plan, const std::string& results,
                        const Schedule* schedule = nullptr);

// Stores the test from the start, after it was invalid with checkpoints. If the violation does not
// come back, the verdict is unknown.
StoredRun confirm_from_start(const TestPlan& plan, const std::string& results,
                             const Schedule* schedule, const Report& first);

struct RunInMemory {
  History history;
  Report report;  // as of judge()
  Tally tally;
  PointCoverage points = {};
};

// The first half of run_stored(), for `faultline record`: what is to be run is in the directory.
// `reread` returns what is there now, which is another run if this one has gone on from a
// checkpoint.
Tally record_run(const TestPlan& plan, const Schedule* schedule, const RunDirectory& run,
                 const std::function<ScheduledTest()>& reread = nullptr);

// Runs the test without storing it. Files that must be on a disk meanwhile are in a folder below
// `scratch`, or below the temporary folder.
RunInMemory run_in_memory(const TestPlan& plan, const Schedule* schedule = nullptr,
                          const std::string& scratch = {});

}  // namespace faultline
