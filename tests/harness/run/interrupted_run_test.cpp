// An interrupted run in real time ends soon. The simulator stands in for the real cluster, so all
// times here are virtual.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/controller.hpp"
#include "harness/verdict/recovery.hpp"

namespace faultline::interrupted_run_test {
namespace {

// From `death` on the nodes are dead, without the nemesis knowing of it.
History run_interrupted(Time interruption, const Schedule& schedule, Time death = kNever) {
  TestPlan plan;
  Parts parts = *assemble(plan);
  plan.environment = "ssh";
  Clock& clock = parts.environment->clock();
  History history;
  RunHooks hooks;
  hooks.record = [&](const Op& op) {
    history.push_back(op);
    for (NodeId node = 0; op.time >= death && node < plan.nodes; ++node) {
      parts.environment->powers().processes->kill(node);
    }
  };
  hooks.should_stop = [&] { return clock.now() >= interruption ? kInterrupted : Symbol(); };
  EXPECT_TRUE(run_test(plan, parts, hooks, &schedule));
  return history;
}

ScheduledPhase reads_at(const std::vector<Time>& seconds) {
  ScheduledPhase phase;
  for (const Time second : seconds) {
    Op read = invocation(f::kRead, {}, 0);
    read.process = 0;
    read.time = phase.end = second * kSecond;
    phase.ops.push_back(read);
  }
  return phase;
}

TEST(InterruptedRun, DoesNotWaitForTheNextOpOfItsSchedule) {
  const History history = run_interrupted(5 * kSecond, {reads_at({2, 100}), reads_at({200})});
  EXPECT_EQ(history.back().error, kInterrupted);
  EXPECT_LT(history.back().time, 6 * kSecond);
  EXPECT_TRUE(std::ranges::any_of(history, [](const Op& op) {
    return op.type == OpType::ok && op.time >= 5 * kSecond;
  })) << "the keys are read once more";
}

Verdict recovery_of(const History& history) {
  const TestPlan plan;
  const CheckedRun run{plan, history};
  return check_recovery(run, Excuses(run)).verdict;
}

TEST(InterruptedRun, GivesUpOnADeadClusterWithoutBlamingIt) {
  const Schedule schedule{reads_at({2, 4}), std::nullopt};
  for (const Time interruption : {3 * kSecond, 6 * kSecond}) {  // before and after the heal
    const History history = run_interrupted(interruption, schedule, 3 * kSecond);
    EXPECT_EQ(history.back().error, kInterrupted);
    EXPECT_LT(history.back().time, 10 * kSecond);
    EXPECT_EQ(recovery_of(history), Verdict::unknown);
  }
  const History whole = run_interrupted(kNever, schedule, 3 * kSecond);
  EXPECT_EQ(recovery_of(whole), Verdict::invalid);
}

}  // namespace
}  // namespace faultline::interrupted_run_test
