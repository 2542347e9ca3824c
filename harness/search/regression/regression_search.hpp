// Finds a regression test for a failure that no scenario has: one that fails with most seeds, so
// that small changes of the program or of Faultline do not hide the bug, and is valid without the
// bug. The candidates are those of regression.hpp; each is run with many seeds. One thread.
#pragma once

#include <optional>

#include "harness/failures/same_failure.hpp"
#include "harness/plan/failure_rate.hpp"
#include "harness/run/schedule.hpp"
#include "harness/search/engine/runner.hpp"

namespace faultline {

struct RegressionTest {
  ScheduledTest test;
  int failed = 0;  // of `tried` times, each with seeds of its own
  int tried = 0;
  FailureRate rate = {};  // of single runs
};

struct ShrunkFailure {
  const ScheduledTest& least;
  const TestPlan& plan;    // of the recorded run
  const History& history;  // of the recorded run
  const SameFailure& failure;
};

// Returns the test that needs the fewest operations. Returns nullopt if each candidate failed with
// too few seeds, was undecided with some, or was not valid without the bugs that the plan switches
// on, or if the runner is stopped before.
std::optional<RegressionTest> find_regression_test(const ShrunkFailure& failure, Runner& runner);

}  // namespace faultline
