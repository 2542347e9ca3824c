// Plays steps in the simulator, after a first write.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "harness/core/errors.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::scenario::playing {

inline TestPlan plan_playing(const std::string& steps, TestPlan plan = {.nodes = 3}) {
  plan.scenario = plan.scenario.text() + "steps: [write: 1, " + steps + "]";
  return require(complete_plan(Request::of(plan, option_set(&TestPlan::scenario, &TestPlan::seed,
                                                            &TestPlan::nodes, &TestPlan::target))));
}

// Also checks that the run's schedule repeats it.
inline RunInMemory play(const std::string& steps, TestPlan base = {.nodes = 3}) {
  const TestPlan plan = plan_playing(steps, std::move(base));
  RunInMemory run = run_in_memory(plan);
  const Schedule schedule = schedule_of(run.history, Aims::as_given);
  const RunInMemory again = run_in_memory(plan, &schedule);
  EXPECT_TRUE(again.history == run.history) << steps;
  EXPECT_EQ(again.report.reason, run.report.reason) << steps;
  return run;
}

}  // namespace faultline::scenario::playing
