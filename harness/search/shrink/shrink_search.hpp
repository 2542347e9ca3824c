// The search for the smallest test of a recorded run: it puts together where shrinking begins, how
// a test is tried, and the steps of shrink.hpp. One thread.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/failures/same_failure.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/shrink/other_failures.hpp"
#include "harness/search/shrink/shrink.hpp"
#include "harness/search/shrink/shrink_oracle.hpp"

namespace faultline {

struct FailedRun {
  RecordedRun recorded;
  History history;
  Report report;
  SameFailure failure;
  std::string scenario = {};  // The run played these steps. `shrink` takes them out of its plan.

  ScheduledTest as_test() const;
};

// Keeps the steps apart from the plan, so that the plan fits the run's schedule.
FailedRun failed_run(RecordedRun recorded, History history, Report report, SameFailure failure);

// Returns the judge that looks for `failure`. It adds what else it finds to `others`, which must
// outlive it.
ShrinkJudge make_shrink_judge(SameFailure failure, OtherFailures& others);

// Is told now and then what is being tried, and how large the smallest test that failed is.
using ShrinkWatcher = std::function<void(std::string_view what, const Extent& best)>;

// Returns nullopt if no test had the failure, or if the search was interrupted before one had.
std::optional<Shrunk> search_smallest(const FailedRun& run, ShrinkOracle& oracle,
                                      const ShrinkWatcher& watcher);

}  // namespace faultline
