// Tests the walks and failovers of timed runs.
#include <gmock/gmock.h>

#include "harness/cli/plan_flags.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "harness/session/single_run.hpp"
#include "tests/effort.hpp"

namespace faultline::scenario::random_run_test {
namespace {

TestPlan plan_with(const std::string& options, int seed) {
  return cli::plan_of("test --time-limit 10 --rate 50 --no-swarm --nemesis-interval 0.2 " +
                      options + " --seed " + std::to_string(seed));
}

History faults_in(History history) {
  std::erase_if(history, [](const Op& op) { return !is_fault_or_cure(op); });
  return history;
}

TEST(Sequences, LeaveACorrectSystemValidAndReplayFromTheirSchedule) {
  for (int seed = 1; seed <= scaled(8); ++seed) {
    TestPlan plan = plan_with("--sequences 100 --nemesis kill,pause,partition,point", seed);
    plan.nodes = 2 + seed % 4;
    const RunInMemory run = run_in_memory(plan);
    EXPECT_EQ(run.report.verdict, Verdict::valid) << seed << ": " << run.report.reason;
    const Schedule schedule = schedule_of(run.history, Aims::as_given);
    EXPECT_TRUE(run_in_memory(plan, &schedule).history == run.history) << seed;
    plan.sequences = 0;
    EXPECT_FALSE(run_in_memory(plan).history == run.history) << seed;
  }
}

TEST(Sequences, OftenMakeTheMajorityRelyOnANodeThatLags) {
  int count = 0;
  for (int seed = 1; seed <= 20; ++seed) {
    const History faults = faults_in(
        run_in_memory(plan_with("--sequences 100 --nemesis kill --nodes 3", seed)).history);
    for (std::size_t i = 2; i < faults.size(); ++i) {
      const bool are_kills = faults[i - 2].f.name() == "kill" && faults[i - 1].f.name() == "kill";
      count += are_kills && faults[i].value == faults[i - 2].value ? 1 : 0;
    }
  }
  EXPECT_GT(count, 10);
}

TEST(Strikes, HaveTheAimsOfAWalk) {
  std::set<std::string> aims;
  for (int seed = 1; seed <= 20; ++seed) {
    for (const Op& op : run_in_memory(plan_with("--nemesis point", seed)).history) {
      if (op.f == kStrike && op.type == OpType::invoke) aims.insert(op.value.items()[0].text());
    }
  }
  EXPECT_THAT(aims, testing::ElementsAre("amid", "common", "message", "rare"));
}

// Two nodes of Raft never replace their leader. The plan names real programs, so that it is
// watched.
TEST(Failovers, KeepTheLeaderOutForLongInMostRuns) {
  int count = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    TestPlan plan{.nemeses = {"pause"}, .seed = seed, .nodes = 2, .rate = 5};
    Parts parts = require(assemble(plan));
    plan.environment = "local";
    History history;
    ASSERT_TRUE(run_test(plan, parts, {.record = [&](const Op& op) { history.push_back(op); }}));
    history = faults_in(history);
    const auto is_long = [](const Op& a, const Op& b) { return b.time - a.time > 12 * kSecond; };
    count += std::ranges::adjacent_find(history, is_long) != history.end() ? 1 : 0;
  }
  EXPECT_THAT(count, testing::AllOf(testing::Gt(5), testing::Lt(20)));
}

}  // namespace
}  // namespace faultline::scenario::random_run_test
