// The faults that a seed draws fit the cluster, and a folder is read once.
#include "harness/planning/plan_defaults.hpp"
#include "harness/cli/plan_flags.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <set>

#include "harness/core/nemesis_op.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/session/single_run.hpp"
#include "tests/harness/registry/folders.hpp"
#include "tests/paths.hpp"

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
  EXPECT_EQ(options_text(plan_of("test --nodes 1 --env local")), "--nodes 1");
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

TEST(DefaultClients, ContendForKeysInEveryWorkload) {
  for (const WorkloadEntry& workload : workloads()) {
    for (const char* options :
         {"--nodes 1", "--nodes 1 --no-swarm", "--nodes 2 --env local", "--nodes 1 --env virtual",
          "--concurrency 6", "--no-swarm --concurrency 7",
          "--no-swarm --nodes 1 --concurrency 8"}) {
      for (int seed = 1; seed <= 8; ++seed) {
        const std::string arguments =
            fmt::format("test --workload {} {} --seed {}", workload.name, options, seed);
        const TestPlan plan = plan_of(arguments);
        EXPECT_GE(plan.threads_per_key, workload.min_threads_per_key) << arguments;
        EXPECT_TRUE(workload.make(plan)) << arguments;
      }
    }
  }
}

TEST(DefaultClients, FitWhatIsGivenAndStayAsManyAsNodes) {
  const auto clients = [](const std::string& options) {
    const TestPlan plan = plan_of("test --env local " + options);
    return std::pair(plan.concurrency, plan.threads_per_key);
  };
  EXPECT_EQ(clients("--nodes 1"), std::pair(6, 3));
  EXPECT_EQ(clients("--nodes 1 --concurrency 1"), std::pair(1, 1));
  EXPECT_EQ(clients("--nodes 1 --concurrency 4"), std::pair(4, 4));
  EXPECT_EQ(clients("--nodes 1 --threads-per-key 4"), std::pair(8, 4));
  EXPECT_EQ(clients("--nodes 3"), std::pair(6, 3));
  EXPECT_EQ(clients("--nodes 3 --workload watch"), std::pair(10, 5));
  EXPECT_EQ(clients("--nodes 5 --concurrency 20"), std::pair(20, 5));
}

TEST(TargetPromises, AreTheDefaultLevelOfPlansAndSchedules) {
  const ScratchDirectory scratch;
  const std::string folder = write_folder(scratch / "weak", R"("workloads": ["counter", "queue"],
      "promises": {"counter": "regular", "*": "nothing"})");
  const std::string test = "test --target " + folder;
  EXPECT_EQ((*checker_of(plan_of(test)))->name(), "counter-bounds");
  EXPECT_EQ(caution(plan_of(test)), "");
  const TestPlan strict = plan_of(test + " --workload counter --consistency linearizable");
  EXPECT_EQ((*checker_of(strict))->name(), "counter");
  EXPECT_EQ(plan_of(repeat_arguments(strict)), strict);
  EXPECT_THAT(caution(plan_of(test + " --workload queue")), testing::HasSubstr("not promise"));
  const auto level_of_schedule = [&](const char* more) {
    const std::string text = fmt::format(
        R"({{"faultline":"schedule","target":"{}","environment":"local","workload":"counter"{}}})",
        folder, more);
    return read_schedule(Source::of_text("schedule", text + "\n")).value().plan.consistency;
  };
  EXPECT_EQ(level_of_schedule(""), "regular");
  EXPECT_EQ(level_of_schedule(R"(,"consistency":"linearizable")"), "linearizable");
}

TEST(TargetPromises, DoNotAllowStaleReadsIfDataAreKept) {
  const ScratchDirectory scratch;
  const std::string test = "test --workload counter --target " +
                           write_folder(scratch / "weak", R"("promises": {"counter": "regular"})");
  EXPECT_EQ(plan_of(test + " --keep-data").consistency, "regular");
  const std::string swift = fmt::format("{}/targets/swift", source_root());
  EXPECT_EQ(plan_of("test --workload rw-register --keep-data --target " + swift).consistency,
            "linearizable");
}

TEST(TargetPromises, NameAWorkloadAndOneOfItsLevels) {
  const ScratchDirectory scratch;
  const auto target = find_target(
      write_folder(scratch / "wrong",
                   R"("promises": {"counter": "session", "sett": "nothing", "*": "regular"})"));
  ASSERT_FALSE(target);
  for (const char* mistake : {"counter: expected one of: linearizable, regular, nothing",
                              "is it 'set'?", "*: expected one of: nothing"}) {
    EXPECT_THAT(target.error().message, testing::HasSubstr(mistake));
  }
}

TEST(TargetPromises, OfBundledTargetsFollowTheirManuals) {
  const auto level = [](const char* target, const char* workload) {
    const auto entry = find_target(fmt::format("{}/targets/{}", source_root(), target));
    return promise_of(entry.value(), workload);
  };
  EXPECT_EQ(level("cassandra", "counter"), "regular");
  EXPECT_EQ(level("cassandra", "register"), "linearizable");
  EXPECT_EQ(level("mongodb", "append"), "strong-snapshot-isolation");
  EXPECT_EQ(level("galera", "wr"), "strong-read-committed");
  EXPECT_EQ(level("swift", "rw-register"), "eventual");
  EXPECT_EQ(level("redis", "set"), kNoPromise);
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
  EXPECT_EQ(plan_of(test).concurrency, 6);
  EXPECT_EQ(plan_of(test + " --swarm").nodes, 2);
  EXPECT_EQ(plan_of(test + " --nodes 7").nodes, 7);
}

// `shrink` leaves such a plan if its time is up early.
TEST(WalkPlan, CanBePrintedWithoutItsSteps) {
  TestPlan plan = plan_of("test --walk 3");
  plan.scenario = {};
  plan.scenario_name.clear();
  EXPECT_THAT(repeat_arguments(plan), testing::HasSubstr("--walk 3"));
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

TEST(Survival, DamageIsNotDrawnWithChangesOfMembers) {
  std::vector<std::string> drawn{"kill", "membership"};
  keep_damage_in_minority(drawn);
  EXPECT_EQ(drawn.size(), 2U);
  drawn.emplace_back("wipe");
  keep_damage_in_minority(drawn);
  EXPECT_EQ(drawn, (std::vector<std::string>{"kill", "wipe"}));
}

TEST(Survival, PowerFailsAtPointsIfTheUserAsksForIt) {
  const Survival survival{{}, {"point:power"}};
  TestPlan plan;
  EXPECT_TRUE(avoided_at_points(survival, plan).empty());
  plan.power_failure = "none";
  EXPECT_EQ(avoided_at_points(survival, plan), survival.excluded);
}

}  // namespace
}  // namespace faultline::plan_defaults_test
