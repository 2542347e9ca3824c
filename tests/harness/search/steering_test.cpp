// Tests how a search groups its failures and steers away from them. The runs are made up.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/rng.hpp"
#include "harness/search/campaign/failure_causes.hpp"
#include "harness/search/engine/ingredients.hpp"
#include "harness/search/sources/failure_memory.hpp"
#include "nemeses/point/aims.hpp"

namespace faultline::steering_test {
namespace {

using testing::ElementsAre;
using testing::Pair;

RunFailure failure(const char* check, const char* kind, const char* identity = "",
                   const char* variant = "") {
  return {check, kind, identity, "why", failure_line("kv set", check, kind, identity), "", variant};
}

std::vector<FailureCause> groups_of(const std::vector<std::vector<RunFailure>>& runs) {
  Campaign campaign;
  campaign.cells = {{"kv set", "test"}};
  std::vector<RunRecord> records;
  for (const std::vector<RunFailure>& failures : runs) {
    const auto ops = static_cast<std::int64_t>(100 - records.size());
    records.push_back({.number = records.size(),
                       .verdict = Verdict::invalid,
                       .ops = ops,
                       .failures = {failures}});
  }
  return causes_of(campaign, records);
}

TEST(FailureGroups, TwoReasonsNotToStartAreTwoGroups) {
  const RunFailure no_log = failure("health", "node-down", "status 1", "the log is torn");
  const RunFailure no_lock = failure("health", "node-down", "status 1", "the lock is held");
  EXPECT_EQ(groups_of({{no_log}, {no_lock}, {no_log, no_lock}}).size(), 2U);
}

TEST(FailureGroups, ACrashAndItsSymptomsAreOneGroupWithTheSmallestExample) {
  const RunFailure crashed = failure("crashes", "node-crashed", "panic: a", "log.go:7");
  const RunFailure down = failure("health", "node-down", "panic: a", "log.go:7");
  const RunFailure late = failure("recovery", "no-recovery");
  const auto groups = groups_of({{crashed}, {late, crashed, down}, {late, down}});
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_EQ(groups[0].runs, 3U);
  EXPECT_EQ(groups[0].first.number, 2U);
  EXPECT_EQ(groups_of({{crashed}, {late}}).size(), 2U);
}

TEST(FailureGroups, TwoChecksThatSeeTheSameRunsAreOneGroup) {
  const RunFailure lost = failure("set", "lost-write");
  const RunFailure differs = failure("contents", "different-data");
  const auto groups = groups_of({{lost, differs}, {differs}, {differs}, {differs}});
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_THAT(groups[0].also, ElementsAre(lost.line));
}

TEST(FailureGroups, AFrequentCrashDoesNotSwallowALostWrite) {
  const RunFailure crashed = failure("crashes", "node-crashed", "panic: a");
  EXPECT_EQ(groups_of({{crashed}, {crashed}, {failure("set", "lost-write"), crashed}}).size(), 2U);
}

struct Searched {
  int late_failures = 0;       // in the second half
  int late_rare_failures = 0;  // The other bug needs "h".
};

// Each run has each of eight ingredients in three cases of four, and fails if it has a trigger.
Searched search(std::uint64_t first_seed, int runs, const std::string& triggers) {
  FailureMemory memory;
  Searched searched;
  for (int i = 0; i < runs; ++i) {
    const std::uint64_t seed = first_seed + static_cast<std::uint64_t>(i);
    const std::vector<std::string> avoided = memory.choose(seed);
    Rng rng(seed);
    FailureMemory::Run run;
    bool fails = false;
    for (const char name : std::string("abcdefgh")) {
      if (rng.chance(1, 4) || std::ranges::count(avoided, std::string{name}) > 0) continue;
      const bool strikes = triggers.find(name) != std::string::npos && rng.chance(2, 3);
      run.ingredients[{name}] = kWeightOfLastFault >> rng.below(strikes ? 2 : 4);
      fails = fails || strikes;
    }
    if (fails) run.signs = signs_of({{failure("crashes", "node-crashed")}});
    if (2 * i >= runs) {
      searched.late_failures += fails ? 1 : 0;
      searched.late_rare_failures += !fails && run.ingredients.contains("h") ? 1 : 0;
    }
    memory.add(std::move(run));
  }
  return searched;
}

TEST(FailureMemory, AFrequentFailureBecomesRareAndOthersAreStillReached) {
  constexpr int kRuns = 100;
  for (const char* triggers : {"c", "ae"}) {
    for (std::uint64_t seed = 0; seed < 20'000; seed += 1000) {
      const Searched searched = search(seed, kRuns, triggers);
      EXPECT_LE(searched.late_failures, kRuns / 2 / 5) << triggers << " " << seed;
      EXPECT_GE(searched.late_rare_failures, kRuns / 2 / 3) << triggers << " " << seed;
    }
  }
}

TEST(FailureMemory, GivesUpIfEveryRunFailsWhateverItAvoids) {
  FailureMemory memory;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    (void)memory.choose(seed);
    memory.add({signs_of({{failure("set", "lost-write")}}), {{"kill", 16}}});
  }
  EXPECT_TRUE(memory.choose(40).empty());
  EXPECT_TRUE(memory.steerings().begin()->second.is_in_vain);
}

TEST(FailureMemory, ARareFailureChangesNothing) {
  FailureMemory memory;
  for (int i = 0; i < 40; ++i) {
    const bool fails = i % 20 == 0;
    memory.add({fails ? signs_of({{failure("set", "lost-write")}}) : std::vector<FailureSign>(),
                {{"kill", 16}}});
  }
  for (std::uint64_t seed = 0; seed < 20; ++seed) EXPECT_TRUE(memory.choose(seed).empty());
}

TEST(FailureMemory, RunsLackOneOfTwoFaultsThatFailTogether) {
  FailureMemory memory;
  for (int i = 0; i < 4; ++i)
    memory.add({signs_of({{failure("set", "lost-write")}}), {{"kill", 16}, {"pause", 16}}});
  std::set<std::vector<std::string>> choices;
  for (std::uint64_t seed = 0; seed < 50; ++seed) choices.insert(memory.choose(seed));
  EXPECT_THAT(choices, ElementsAre(ElementsAre(), ElementsAre("kill"), ElementsAre("pause")));
}

TEST(FailureMemory, AWorkloadFailsOftenEvenIfEachFailureIsAnother) {
  FailureMemory memory;
  for (const char* field : {"a", "b", "c"}) {
    EXPECT_THAT(memory.failing_workloads(), ElementsAre());
    memory.add({signs_of({{failure("api", "different-answers", field)}}), {{"workload:api", 5}}});
    memory.add({{}, {{"workload:set", 5}}});
  }
  EXPECT_THAT(memory.failing_workloads(), ElementsAre("workload:api"));
}

Triggers::Run differs_in(const char* field, std::vector<std::string> avoided = {}) {
  return {signs_of({{failure("api", "different-answers", field)}}), std::move(avoided)};
}

Triggers with_trigger(std::vector<std::string> names) {
  Triggers triggers;
  triggers.see(differs_in("size"));
  triggers.add(differs_in("size"), std::move(names));
  return triggers;
}

TEST(Triggers, OnlyAFailureThatComesAgainGetsAnExperiment) {
  Triggers triggers;
  EXPECT_FALSE(triggers.wants_trigger(differs_in("size")));
  triggers.see(differs_in("size"));
  EXPECT_TRUE(triggers.wants_trigger(differs_in("size")));
  EXPECT_FALSE(triggers.wants_trigger(differs_in("name")));
  triggers.add(differs_in("size"), {});
  EXPECT_TRUE(triggers.wants_trigger(differs_in("size")));
  triggers.add(differs_in("size"), {});
  EXPECT_FALSE(triggers.wants_trigger(differs_in("size")));
}

TEST(Triggers, OnlyRunsThatAvoidTheTriggerShowASecondOne) {
  Triggers triggers = with_trigger({"call:purge"});
  triggers.see(differs_in("size"));
  EXPECT_FALSE(triggers.wants_trigger(differs_in("size", {"call:purge"})));
  triggers.see(differs_in("size", {"call:purge"}));
  EXPECT_FALSE(triggers.wants_trigger(differs_in("size")));
  EXPECT_TRUE(triggers.wants_trigger(differs_in("size", {"call:purge"})));
}

TEST(Triggers, AnArgumentThatDoesNotHelpGivesWayToItsCallAndThenToNothing) {
  Triggers triggers = with_trigger({"argument:put/ttl", "call:put"});
  for (const char* name : {"argument:put/ttl", "call:put"}) {
    EXPECT_THAT(triggers.avoided(), ElementsAre(name));
    for (int i = 0; i < 6; ++i) triggers.see(differs_in("size", {name}));
  }
  EXPECT_THAT(triggers.avoided(), ElementsAre());
  Triggers helpful = with_trigger({"call:put"});
  for (int i = 0; i < 20; ++i) helpful.see(differs_in(i % 2 == 0 ? "size" : "name", {"call:put"}));
  EXPECT_THAT(helpful.avoided(), ElementsAre("call:put"));
}

TEST(Triggers, ACallIsInnocentIfTheFailureIsAsFrequentWithoutIt) {
  Triggers triggers = with_trigger({"call:put"});
  triggers.see({});
  for (int i = 0; i < 6; ++i) {
    EXPECT_THAT(triggers.avoided(), ElementsAre("call:put"));
    triggers.see(i % 2 == 0 ? differs_in("size", {"call:put"}) : Triggers::Run{{}, {"call:put"}});
  }
  EXPECT_THAT(triggers.avoided(), ElementsAre());
}

TEST(Ingredients, ASearchAvoidsTheOnlySizeOfClusterThatFails) {
  FailureMemory memory;
  for (const int nodes : {3, 4, 3, 5, 4, 3, 3, 4}) {
    TestPlan plan;
    plan.environment = "virtual";
    plan.nodes = nodes;
    memory.add({std::vector<FailureSign>(nodes == 4 ? 1 : 0), ingredients_of(plan, {}, {})});
  }
  EXPECT_THAT(memory.choose(1), ElementsAre("nodes:4"));
}

TEST(Triggers, TheyTakeThePlaceOfAGuess) {
  FailureMemory memory;
  for (int i = 0; i < 2; ++i) {
    memory.add({differs_in("size").signs, {{"workload:api", 5}, {"call:add", 16}}});
    memory.add({differs_in("size").signs, {{"call:add", 16}}});  // It has no other workload.
  }
  EXPECT_THAT(memory.choose(1), ElementsAre("call:add"));
  EXPECT_THAT(memory.choose(1, with_trigger({"call:zap"})), ElementsAre("call:zap"));
}

TEST(Ingredients, TheLastFaultsOfTheNodeThatFailedWeighMost) {
  History history;
  const auto add = [&](Symbol f, const Value& value) {
    Op op = invocation(f, value);
    op.process = kNemesis;
    op.time = std::ssize(history) * kSecond;
    history.push_back(op);
    history.push_back(completion(op, OpType::info));
    history.back().time = op.time;
  };
  add(Symbol::of("pause"), "n1");
  add(kStrike, Strike{{Effect::eio}, "sync wal/#.wal after write", "n1"}.value());
  add(kStrike, Strike{{Effect::reset}, "send node", "n2"}.value());
  add(Symbol::of("kill"), "n1");
  Report report;
  report.findings = {{.kind = "node-crashed", .nodes = {"n1"}, .time = 5 * kSecond}};
  EXPECT_THAT(ingredients_of(TestPlan(), history, report),
              ElementsAre(Pair("file:wal/#.wal", 16), Pair("pause", 8), Pair("point:eio", 16),
                          Pair("point:reset", 2)));
}

TEST(Ingredients, ASearchAvoidsABrokenCallAndNotTheWholeApi) {
  TestPlan plan;
  plan.environment = "virtual";
  plan.workload = kApiWorkload;
  FailureMemory memory;
  for (int run = 0; run < 8; ++run) {
    const bool fails = run % 2 == 0;
    const History history{completion(invocation(kApiCall, Value::List{"put", "{}"}), OpType::ok),
                          completion(invocation(kApiCall, Value::List{"purge", "{}"}), OpType::fail,
                                     fails ? kRefusedCall : Symbol::of("no-leader"))};
    memory.add({std::vector<FailureSign>(fails ? 1 : 0), ingredients_of(plan, history, {})});
  }
  EXPECT_THAT(memory.choose(1), ElementsAre("call:purge"));
}

TEST(Ingredients, TheCallThatGotNoAnswerIsBlamedFirst) {
  TestPlan plan;
  plan.workload = kApiWorkload;
  History history;
  for (const char* const call : {"add", "purge", "put"})
    history.push_back(completion(invocation(kApiCall, Value::List{call, "{}"}), OpType::info));
  Report report;
  report.findings = {{.kind = kUnansweredCall, .identity = "purge"}};
  FailureMemory memory;
  for (int run = 0; run < 2; ++run)
    memory.add({std::vector<FailureSign>(1), ingredients_of(plan, history, report)});
  EXPECT_THAT(memory.choose(1), ElementsAre("call:purge"));
}

TEST(Avoided, TrapsSpareTheFaultsAndFiles) {
  point::Aims aims({3, kSecond, {}, {"point:power", "file:log"}});
  aims.look(
      {{"sync log after write", 90, 40, 0, {{0, 0}}}, {"sync vote first", 90, 40, 0, {{0, 0}}}}, 0,
      kNever);
  Rng rng(1);
  for (int i = 0; i < 200; ++i) {
    const Trap::Snare snare =
        aims.draw(point::AimKind::common, point::Occasion::calm, rng).trap.snares.at(0);
    EXPECT_EQ(snare.pattern, "sync vote first");
    EXPECT_NE(snare.fault.effect, Effect::power);
  }
  EXPECT_NE(aims.unless_avoided({Effect::power, true}).effect, Effect::power);
}

}  // namespace
}  // namespace faultline::steering_test
