// The faults that a seed draws fit the cluster, and a folder is read once.
#include "harness/registry/plan_defaults.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <set>

#include "harness/cli/plan_options.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/session/repeat_arguments.hpp"
#include "harness/session/single_run.hpp"
#include "tests/harness/registry/folders.hpp"

namespace faultline::plan_defaults_test {
namespace {

using cli::plan_of;
using testing::Contains;
using testing::ElementsAre;
using testing::Not;

// Returns the kinds of faults that 100 seeds draw. Each plan must be one that can be run.
std::set<std::string> drawn_for(const std::string& options) {
  std::set<std::string> kinds;
  for (int seed = 1; seed <= 100; ++seed) {
    const TestPlan plan = plan_of(fmt::format("test {} --seed {}", options, seed));
    const auto parts = assemble(plan);
    EXPECT_TRUE(parts) << options << " --seed " << seed << ": " << parts.error().message;
    kinds.insert(plan.nemeses.begin(), plan.nemeses.end());
  }
  return kinds;
}

TEST(DefaultFaults, FitTheNumberOfNodesWhoeverChoseIt) {
  const ScratchDirectory scratch;
  for (const int nodes : {1, 2, 3}) {
    const std::string folder =
        write_folder(scratch / std::to_string(nodes),
                     fmt::format(R"("workloads": ["echo"], "nodes": {})", nodes));
    for (const std::string& options :
         {"--target " + folder, "--env virtual --target " + folder, "--swarm --target " + folder,
          fmt::format("--nodes {}", nodes), fmt::format("--env local --nodes {}", nodes)}) {
      const std::set<std::string> kinds = drawn_for(options);
      EXPECT_TRUE(kinds.contains("kill")) << options;
      EXPECT_EQ(kinds.contains("partition"), nodes > 1) << options;
      if (nodes == 3) continue;
      EXPECT_THAT(kinds, Not(Contains(testing::AnyOf("stall", "membership")))) << options;
    }
  }
  EXPECT_THAT(drawn_for("--env local --nodes 3"), testing::IsSupersetOf({"stall", "membership"}));
}

TEST(DefaultFaults, IncludeThoseOfAFolderOnlyIfItSaysSoAndNeverStop) {
  const ScratchDirectory scratch;
  const std::string folder = write_folder(scratch / "store", R"("workloads": ["echo"], "faults": {
      "a": {"inject": ["true"], "default": true}, "b": {"inject": ["true"]},
      "compaction": {"inject": ["true"], "default": true},
      "defragmentation": {"inject": ["true"]}})");
  for (const char* swarm : {"", " --swarm"}) {
    const std::set<std::string> kinds = drawn_for("--target " + folder + swarm);
    EXPECT_THAT(kinds, testing::IsSupersetOf({"a", "compaction"}));
    EXPECT_THAT(kinds, Not(Contains(testing::AnyOf("b", "defragmentation", "stop"))));
  }
}

TEST(DefaultFaults, TheUsualOnesHaveNoPartitionForOneNode) {
  EXPECT_THAT(plan_of("test --nodes 1 --no-swarm").nemeses, ElementsAre("kill", "pause"));
  EXPECT_THAT(plan_of("test --nodes 1 --env local").nemeses, ElementsAre("kill", "pause"));
  EXPECT_EQ(plan_of("test --nodes 2 --env local").nemeses, TestPlan().nemeses);
  EXPECT_THAT(plan_of("test --nodes 1 --nemesis partition").nemeses, ElementsAre("partition"));
  EXPECT_EQ(unusual_options(plan_of("test --nodes 1 --env local")), "--nodes 1");
}

TEST(DefaultFaults, EvenAShortRunOfFewNodesHasOne) {
  for (int seed = 1; seed <= 60; ++seed) {
    const std::string arguments =
        fmt::format("test --nodes {} --time-limit 0.5 --seed {}", 1 + seed % 2, seed);
    EXPECT_GT(run_in_memory(plan_of(arguments)).tally.faults(), 0) << arguments;
  }
}

TEST(DefaultFaults, NoneConcernsTheLeaderOfATargetWithoutOne) {
  const TestPlan plan = plan_of(
      "test --target dynamo --nemesis partition,partition-clients,packet,kill,pause,clock "
      "--time-limit 10 --nemesis-interval 0.05 --rate 10");
  const RunInMemory run = run_in_memory(plan);
  EXPECT_GT(run.tally.faults(), 30);
  for (const Op& op : run.history) {
    EXPECT_NE(op.f, kAwaitElection);
    EXPECT_THAT(op.value.to_string(), Not(testing::HasSubstr(kLeader)));
  }
}

TEST(TargetFolder, HasALeaderIfItsFileSaysHowToFindIt) {
  const ScratchDirectory scratch;
  const auto has_leader = [](const std::string& folder) {
    return assemble(plan_of("test --target " + folder))->target->has_leader();
  };
  EXPECT_FALSE(has_leader(write_folder(scratch / "peers", R"("workloads": ["echo"])")));
  EXPECT_TRUE(has_leader(
      write_folder(scratch / "led", R"("workloads": ["echo"], "leader": {"run": ["true"]})")));
}

TEST(TargetFolder, SaysHowManyNodesItHasUnlessTheUserDoes) {
  const ScratchDirectory scratch;
  const std::string test =
      "test --target " + write_folder(scratch / "pair", R"("workloads": ["echo"], "nodes": 2)");
  EXPECT_EQ(plan_of(test).nodes, 2);
  EXPECT_EQ(plan_of(test).concurrency, 4);
  EXPECT_EQ(plan_of(test + " --swarm").nodes, 2);
  EXPECT_EQ(plan_of(test + " --nodes 7").nodes, 7);
  EXPECT_THAT(unusual_fields(plan_of(test)),
              ElementsAre("--env", "--seed", "--target", "--workload"));
}

TEST(TargetFolder, IsReadAgainOnlyWhenItsFileHasChanged) {
  namespace fs = std::filesystem;
  const ScratchDirectory scratch;
  const auto long_ago = fs::file_time_type::clock::now() - std::chrono::hours(2);
  const auto write = [&](int nodes, fs::file_time_type time) {
    std::string folder =
        write_folder(scratch / "kv", fmt::format(R"("workloads": ["echo"], "nodes": {})", nodes));
    fs::last_write_time(scratch / "kv/target.json", time);
    return folder;
  };
  EXPECT_EQ(find_target(write(3, long_ago))->nodes, 3);
  EXPECT_EQ(find_target(write(4, long_ago))->nodes, 3) << "size and time are the same";
  EXPECT_EQ(find_target(write(4, long_ago + std::chrono::hours(1)))->nodes, 4);
}

}  // namespace
}  // namespace faultline::plan_defaults_test
