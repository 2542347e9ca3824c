#include "harness/scenario/random/bursts.hpp"
#include "harness/cli/plan_flags.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::bursts_test {
namespace {

History history_with(const std::string& burst) {
  const RunInMemory run = run_in_memory(cli::plan_of(
      "test --no-swarm --nemesis partition --nemesis-interval 3 --rate 400 --burst " + burst));
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
  return run.history;
}

std::ptrdiff_t invoked_between(const History& history, Time from, Time to) {
  return std::ranges::count_if(history, [&](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::invoke && op.time >= from && op.time < to;
  });
}

TEST(Bursts, TheLoadIsAroundTheFaults) {
  constexpr Duration kNear = 50 * kMillisecond;
  const History history = history_with("10");
  std::ptrdiff_t faults = 0;
  std::ptrdiff_t before = 0;
  std::ptrdiff_t after = 0;
  for (const Op& op : history) {
    if (op.type == OpType::invoke || !is_fault_or_cure(op) || op.time > 59 * kSecond) continue;
    ++faults;
    before += invoked_between(history, op.time - kNear, op.time);
    after += invoked_between(history, op.time, op.time + kNear);
  }
  ASSERT_GT(faults, 8);
  EXPECT_GT(before, faults) << "five operations a second would be a quarter of that";
  EXPECT_GT(after, 4 * faults);
  EXPECT_LT(10 * invoked_between(history, 0, kNever),
            invoked_between(history_with("0"), 0, kNever));
}

TEST(Bursts, DoNotPutOffFaults) {
  for (int seed = 1; seed <= 30; ++seed) {
    const TestPlan plan = cli::plan_of(
        "test --burst 1 --rate 1000 --time-limit 5 --no-swarm --nemesis clock "
        "--nemesis-interval 0.05 --seed " +
        std::to_string(seed));
    Time latest = 0;
    for (const Op& op : run_in_memory(plan).history) {
      if (!op.is_nemesis()) continue;
      if (op.type == OpType::invoke && latest > 0) {
        ASSERT_LT(op.time - latest, kSecond / 2) << seed;
      }
      if (op.f == f::kHealed) break;
      latest = op.time;
    }
  }
}

TEST(Bursts, SilentClientsAreNoOutage) {
  const RunInMemory run = run_in_memory(cli::plan_of(
      "test --no-swarm --nemesis kill --seed 15 --nodes 1 --rate 100 --burst 100 --time-limit 8 "
      "--nemesis-interval 1.5 --recovery-bound 0.9"));
  EXPECT_EQ(run.report.verdict, Verdict::valid) << run.report.reason;
}

TEST(Bursts, ClientsAreSilentAfterSomeHeals) {
  TestPlan plan;
  plan.burst = 10;
  Bursts bursts(plan);
  int silences = 0;
  for (Time now = 0; now < 300 * kSecond; now += 3 * kSecond) {
    bursts.see({.time = now, .process = kNemesis, .f = Symbol::of("start"), .type = OpType::info});
    silences += bursts.earliest(now) > now ? 1 : 0;
    EXPECT_LE(bursts.earliest(now), now + 2 * kSecond);
  }
  EXPECT_GT(silences, 15);
  EXPECT_LT(silences, 50);
}

}  // namespace
}  // namespace faultline::bursts_test
