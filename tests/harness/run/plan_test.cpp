#include "harness/plan/plan.hpp"
#include "harness/cli/plan_flags.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "harness/core/errors.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/repeat_arguments.hpp"

namespace faultline {
namespace {

using cli::plan_of;
using testing::HasSubstr;

// A plan that differs from the default in every field.
TestPlan unusual_plan() {
  TestPlan plan;
  plan.target = "paxos";
  plan.environment = "elsewhere";
  plan.swarm = true;
  plan.workload = "other-workload";
  plan.consistency = "session";
  plan.nemeses = {"kill"};
  plan.bugs = {"stale-read", "forget-vote"};
  plan.settings = {"reads=lease"};
  plan.seed = 18446744073709551615U;
  plan.nodes = 7;
  plan.concurrency = 21;
  plan.rate = 37;
  plan.time_limit = 1'500 * kMillisecond;
  plan.nemesis_interval = 125 * kMillisecond;
  plan.recovery_bound = 7 * kSecond;
  plan.threads_per_key = 3;
  plan.ops_per_key = 11;
  plan.values = 2;
  plan.branches = {{12'345'678'000, 17, 99}, {20 * kSecond, 30, 7}};
  plan.fail_fast = false;
  plan.serializable = true;
  plan.capture = true;
  plan.requirements = {"p99(read) < 200ms", "errors < 1%"};
  return plan;
}

TEST(Plan, ComesBackFromJson) {
  for (const TestPlan& plan : {TestPlan{}, unusual_plan()}) {
    const auto back = plan_from_json(to_json(plan));
    ASSERT_TRUE(back) << back.error().message;
    EXPECT_EQ(*back, plan);
  }
  const std::string text = to_json(unusual_plan()).dump();
  EXPECT_EQ(*plan_from_json(nlohmann::ordered_json::parse(text)), unusual_plan());
}

TEST(Plan, AnErrorNamesTheField) {
  const auto whole = to_json(TestPlan{});
  for (const auto& [name, value] : whole.items()) {
    auto without = whole;
    without.erase(name);
    auto wrong = whole;
    wrong[name] = nlohmann::ordered_json::object();
    for (const auto& json : {without, wrong}) {
      const auto plan = plan_from_json(json);
      const bool is_new = name == "all-lead" || name == "compare" || name == "agreement" ||
                          name == "consistency" || name == "branches" || name == "power-failure" ||
                          name == "compose" || name == "containers" || name == "machines" ||
                          name == "requirements" || name == "key-count" ||
                          name == "max-txn-length" || name == "max-writes-per-key" ||
                          name.starts_with("ssh-");
      if (is_new && json == without) {
        ASSERT_TRUE(plan) << "older versions did not store it";
        TestPlan expected;
        expected.compare = name != "compare";  // runs of theirs did not compare nodes
        EXPECT_EQ(*plan, expected);
        continue;
      }
      ASSERT_FALSE(plan) << json;
      EXPECT_THAT(plan.error().message, HasSubstr("field '" + name + "'"));
    }
  }
  EXPECT_FALSE(plan_from_json(nlohmann::ordered_json::array()));
}

TEST(Plan, ItsArgumentsParseBack) {
  TestPlan many_bugs = unusual_plan();
  many_bugs.nodes = TestPlan{}.nodes;
  TestPlan no_nemesis;
  no_nemesis.nemeses = {"none"};
  for (const TestPlan& plan : {TestPlan{}, unusual_plan(), many_bugs, no_nemesis}) {
    EXPECT_EQ(plan_of(repeat_arguments(plan)), plan) << repeat_arguments(plan);
  }
}

TEST(Plan, IsRepeatedByItsRequestAndItsSeed) {
  for (const char* typed : {"test --seed 7", "test --bug stale-read --seed 7",
                            "test --no-swarm --seed 7 --nodes 5", "test --target etcd --seed 1"})
    EXPECT_EQ(repeat_arguments(plan_of(typed)), typed);
  EXPECT_EQ(repeat_arguments(plan_of("test --target etcd")),
            "test --target etcd --no-swarm --seed 1");
  TestPlan searched = plan_of("test --seed 7");
  searched.fail_fast = false;
  EXPECT_EQ(repeat_arguments(searched), "test --seed 7 --no-fail-fast");
}

TEST(Plan, HasItsRequestAfterItWasStored) {
  const TestPlan plan = plan_of("test --seed 7 --rate 9");
  auto stored = to_json(plan);
  stored[kRequestField] = names_of_requested(plan);
  EXPECT_EQ(stored[kRequestField].dump(), R"(["seed","rate"])");
  EXPECT_EQ(repeat_arguments(*plan_from_json(stored)), "test --seed 7 --rate 9");
}

TEST(Plan, IsRepeatedByAllOptionsIfItHasNoRequestOrWasChanged) {
  TestPlan changed = plan_of("test --seed 7");
  const TestPlan older = *plan_from_json(to_json(changed));
  ++changed.rate;
  for (const TestPlan& plan : {older, changed}) {
    for (const char* flag : {"--nemesis ", "--nodes ", "--rate ", "--latency ", "--set "})
      EXPECT_THAT(repeat_arguments(plan), HasSubstr(flag));
    EXPECT_EQ(plan_of(repeat_arguments(plan)), plan);
  }
}

TEST(Request, TakesWhatItLacksFromTheDefaultsOfAFile) {
  const Request file = cli::request_of("test --set a=1,b=2 --nodes 5 --rate 3 --require errors<1%");
  const auto merged = [&file](const std::string& typed) {
    return arguments(cli::request_of("test " + typed).with_defaults(file));
  };
  EXPECT_EQ(merged("--set b=3 --nodes n1 --concurrency 2n --require outage<5s"),
            "test --nodes n1 --set b=3,a=1 --concurrency 2n --rate 3 --require "
            "'outage<5s,errors<1%'");
  EXPECT_EQ(merged("--set none --rate 4 --require none"),
            "test --set none --nodes 5 --rate 4 --require none");
}

// Whoever gives fewer nodes has fewer processes and smaller groups by default; the arguments must
// say so, whatever the defaults of the two sides are.
TEST(Plan, ArgumentsOfWhatTheCommandLineMadeParseBack) {
  for (const char* arguments :
       {"test", "test --nodes 3", "test --nodes 3 --concurrency 4n", "test --concurrency 3",
        "test --nodes 9 --seed 5", "test --time-limit 0.1", "test --bug a,b --nemesis none",
        "test --nemesis kill,pause --nemesis-interval 0.001", "test --set none --seed 2",
        "test --consistency session", "test --threads-per-key 4",
        "test --threads-per-key 4 --concurrency 12"}) {
    for (const char* swarm : {"", " --swarm", " --no-swarm"}) {
      const TestPlan plan = plan_of(std::string(arguments) + swarm);
      EXPECT_EQ(plan_of(repeat_arguments(plan)), plan)
          << arguments << swarm << " | " << repeat_arguments(plan);
    }
  }
}

TEST(Plan, ALevelOfConsistencySelectsTheWorkloadThatHasIt) {
  EXPECT_EQ(plan_of("test --consistency session").workload, "rw-register");
  EXPECT_EQ(plan_of("test --consistency linearizable").workload, "register");
  EXPECT_EQ(plan_of("test --target dynamo --consistency linearizable").workload, "rw-register");
  EXPECT_EQ(plan_of("test --consistency session --workload regular").workload, "regular");
}

TEST(Plan, ConcurrencyForEachNodeIsOfTheNodesThatWereDrawn) {
  for (int seed = 1; seed <= 20; ++seed) {
    const TestPlan plan = plan_of("test --concurrency 2n --seed " + std::to_string(seed));
    EXPECT_EQ(plan.concurrency, 2 * plan.nodes);
    EXPECT_EQ(plan.concurrency % plan.threads_per_key, 0);
  }
}

TEST(Plan, AllLeadWhereLeadershipIsHandedOverUnlessToldOtherwise) {
  EXPECT_TRUE(plan_of("test").all_lead);
  EXPECT_TRUE(plan_of("test --env local").all_lead);
  EXPECT_FALSE(plan_of("test --target redis").all_lead);
  EXPECT_TRUE(plan_of("test --target redis --all-lead").all_lead);
  const TestPlan plan = plan_of("test --no-all-lead");
  EXPECT_FALSE(plan.all_lead);
  EXPECT_EQ(repeat_arguments(plan), "test --seed 1 --no-all-lead");
}

TEST(Plan, NodesAreComparedUnlessToldOtherwise) {
  EXPECT_TRUE(plan_of("test").compare);
  const TestPlan plan = plan_of("test --no-compare");
  EXPECT_FALSE(plan.compare);
  EXPECT_EQ(repeat_arguments(plan), "test --seed 1 --no-compare");
}

TEST(Plan, FlagsThatContradictEachOtherAreRefused) {
  EXPECT_THROW(plan_of("test --swarm --no-swarm"), UsageError);
  EXPECT_THROW(plan_of("test --all-lead --no-all-lead"), UsageError);
}

TEST(Plan, SecondsHaveNoTrailingZeros) {
  EXPECT_EQ(seconds_text(60 * kSecond), "60");
  EXPECT_EQ(seconds_text(1500 * kMillisecond), "1.5");
  EXPECT_EQ(seconds_text(100 * kSecond), "100");
  EXPECT_EQ(seconds_text(1), "0.000000001");
  EXPECT_EQ(seconds_text(0), "0");
}

}  // namespace
}  // namespace faultline
