// Writes the files that `shrink` leaves, and notes their names in its ShrinkEnd. The functions
// throw SystemError.
#pragma once

#include <vector>

#include "harness/cli/shrink/shrink_job.hpp"
#include "harness/cli/shrink/shrink_output.hpp"
#include "harness/search/regression/regression_search.hpp"

namespace faultline::cli {

struct ShrinkResult {
  Shrunk shrunk;
  int runs_to_fail = 1;  // at most
};

// Writes the schedule of the result, and those of other failures, into the last run's directory.
void write_schedules(const ShrinkResult& search, const std::vector<OtherFailure>& others,
                     const StoredRun& last, const ShrinkOptions& options, ShrinkEnd& end);

// Every test is written as a schedule's file, which holds a scenario in its plan. A scenario is
// also written in its own form.
void write_regression_test(RegressionTest found, const StoredRun& last,
                           const ShrinkOptions& options, ShrinkEnd& end);

}  // namespace faultline::cli
