#include "harness/session/second_run.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/cli/plan_flags.hpp"
#include "harness/report/content/event_log.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline {
namespace {

TEST(SecondRun, DependsOnTheCpuTimeOfTheFirstAndNotOnHowBusyTheMachineWas) {
  ::unsetenv("FAULTLINE_NO_MESSAGES");  // ctest sets it.
  const ScratchDirectory results;
  const TestPlan plan = cli::plan_of("test --bug stale-read --seed 1");
  StoredRun done = run_stored(plan, results.path().string());
  ASSERT_EQ(done.judgement.report.verdict, Verdict::invalid);
  EXPECT_GT(done.cpu_seconds, 0);

  done.wall_seconds = 1;
  done.cpu_seconds = 31;
  add_messages_to_report(done, plan);
  EXPECT_FALSE(has_trace(done.run));

  done.wall_seconds = 3600;
  done.cpu_seconds = 29;
  add_messages_to_report(done, plan);
  EXPECT_TRUE(has_trace(done.run));
}

}  // namespace
}  // namespace faultline
