// Tests which options the seed varies in virtual time, and which it leaves alone.
#include "harness/cli/plan_flags.hpp"
#include "harness/plan/draw.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <set>

#include "tests/harness/registry/folders.hpp"

namespace faultline::dimensions_test {
namespace {

using testing::ElementsAre;

constexpr const char* kVaried = R"("workloads": ["append", "set", "lock"], "min_nodes": 1,
                                   "promises": {"lock": "nothing"})";

std::map<std::string, std::set<std::string>> tried(const std::string& fields,
                                                   const std::string& options = "") {
  const ScratchDirectory scratch;
  const std::string folder = write_folder(scratch / "kv", fields);
  std::map<std::string, std::set<std::string>> values;
  for (int seed = 1; seed < 120; ++seed) {
    const TestPlan plan = cli::plan_of(
        fmt::format("test --env virtual --target {} --seed {} {}", folder, seed, options));
    EXPECT_FALSE(plan.nemeses.empty()) << seed;
    EXPECT_EQ(plan.concurrency % plan.threads_per_key, 0) << seed;
    for (const auto& [name, value] : dimensions_of(plan)) values[name].insert(value);
  }
  return values;
}

TEST(Dimensions, AnyShortSearchHasASingleNodeAndEachWorkload) {
  for (std::uint64_t first = 2; first < 2000; first += 13) {
    std::set<std::string> seen;
    TestPlan plan{.environment = "virtual"};
    for (plan.seed = first; plan.seed < first + 13; ++plan.seed)
      seen.insert({std::to_string(draw_nodes({}, plan, 1)), draw_workload(plan, {"a", "b", "c"})});
    EXPECT_THAT(seen, testing::IsSupersetOf({"1", "3", "a", "b", "c"})) << first;
  }
}

TEST(Dimensions, AreAllVariedWithinWhatTheTargetPromises) {
  auto values = tried(kVaried, "--walk 0");
  EXPECT_THAT(values.extract("walk").mapped(), ElementsAre("0"));
  EXPECT_THAT(values.extract("sequences").mapped(), ElementsAre("50"));
  for (const auto& [name, its] : values) EXPECT_GT(its.size(), 1U) << name;
  EXPECT_THAT(values["nodes"], ElementsAre("1", "2", "3", "4", "5"));
  EXPECT_THAT(values["workload"], ElementsAre("append", "set"));
}

TEST(Dimensions, OfWalksAreThoseThatTheStepsDoNotDecide) {
  auto values = tried(kVaried);
  EXPECT_THAT(values["walk"], ElementsAre("30"));
  for (const char* name :
       {"nodes", "workload", "concurrency", "latency", "power-failure", "values"})
    EXPECT_GT(values[name].size(), 1U) << name;
}

TEST(Dimensions, KeepWhatIsGiven) {
  auto values = tried(kVaried, "--rate 7 --nodes 2 --workload set --power-failure torn --values 9");
  EXPECT_THAT(values["rate"], ElementsAre("7"));
  EXPECT_THAT(values["time-limit"], ElementsAre("60"));
  EXPECT_THAT(values["nodes"], ElementsAre("2"));
  EXPECT_THAT(values["workload"], ElementsAre("set"));
  EXPECT_THAT(values["power-failure"], ElementsAre("torn"));
  EXPECT_THAT(values["values"], ElementsAre("9"));
}

TEST(Dimensions, AreNotVariedIfTheFaultsAreGiven) {
  for (const auto& [name, its] : tried(kVaried, "--nemesis kill"))
    EXPECT_EQ(its.size(), 1U) << name;
}

TEST(Dimensions, LeaveOutWhatIsAvoided) {
  auto values = tried(kVaried, "--avoid workload:append,nodes:1");
  EXPECT_THAT(values["workload"], ElementsAre("set"));
  EXPECT_FALSE(values["nodes"].contains("1"));
}

TEST(Dimensions, HaveSmallClustersOnlyIfTheTargetAllowsThem) {
  EXPECT_THAT(tried(R"("workloads": ["set"])")["nodes"], ElementsAre("3", "4", "5"));
  EXPECT_THAT(tried(R"("workloads": ["set"], "nodes": 4)")["nodes"], ElementsAre("4"));
}

TEST(Dimensions, LeaveASlowSystemItsTime) {
  const std::string slow = R"("timeouts": {"recovery": 45})";
  EXPECT_THAT(tried(slow, "--walk 0")["time-limit"], ElementsAre("60"));
  EXPECT_THAT(tried(slow)["time-limit"], ElementsAre("135")) << "the longest wait of a step";
}

}  // namespace
}  // namespace faultline::dimensions_test
