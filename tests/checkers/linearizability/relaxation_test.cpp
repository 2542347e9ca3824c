// Which operations may be left out of a history, and the cores that are found by leaving them out.
#include "checkers/linearizability/relaxation.hpp"

#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <vector>

#include "checkers/linearizability/core.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/verify.hpp"
#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::relaxation_test {
namespace {

using Flags = std::vector<bool>;
using Positions = std::vector<std::size_t>;

// Two crashed dequeues cannot have taken three items. It takes all six operations to see that.
constexpr const char* kTooFewTakers =
    "0 enqueue 1; 0 enqueue 2; 0 enqueue 3; 1 dequeue info; 2 dequeue info; 0 dequeue -> nil;";

Verification verified(const ScenarioObject& scenario, const Core& core) {
  const Evidence evidence{std::string(scenario.model.name),
                          scenario.object.initial,
                          false,
                          {{{}, Verdict::invalid, {}, core}}};
  return verify(scenario.history, scenario.model, evidence)->front();
}

std::optional<Flags> without_takers(const ScenarioObject& scenario, const Flags& kept) {
  return Relaxation(scenario.object, scenario.model, {}).without_takers(kept);
}

TEST(Relaxations, AViewFromTheBeginningStartsInTheInitialStateAlone) {
  const ScenarioObject wrong("cas-register", "0 cas [nil 1] fail mismatch");
  const Relaxation relaxation(wrong.object, wrong.model, {});
  EXPECT_EQ(search(relaxation.keep(relaxation.most()), wrong.model).verdict, Verdict::invalid);
}

TEST(Relaxations, OfOldCrashedWritesOnlyThoseThatAreReadAreKept) {
  const ScenarioObject old("register", "1 write 1 info; 2 write 2 info; 0 read -> 2");
  EXPECT_EQ(Relaxation(old.object, old.model, {4}).most(), (Flags{false, true, true}));
}

TEST(Relaxations, CrashedDequeuesAreLeftOutWithTheItemsThatTheyMayHaveTaken) {
  const ScenarioObject queue("fifo-queue",
                             "0 enqueue 1; 0 dequeue -> 1; 0 enqueue 2; 1 dequeue info");
  EXPECT_EQ(without_takers(queue, Flags(4, true)), (Flags{true, true, false, false}));
  EXPECT_EQ(without_takers(queue, {false, false, true, true}), Flags(4, false));
  EXPECT_FALSE(without_takers({"fifo-queue", "0 enqueue 1"}, {true}));
}

TEST(Relaxations, CrashedDequeuesStayWhileACallTellsOfAllItems) {
  Model model = *find_model("fifo-queue");
  model.item = [](const Call& call) {
    return call.f.name() == "peek" ? std::nullopt : find_model("fifo-queue")->item(call);
  };
  const ScenarioObject queue(model, "0 enqueue 1; 0 peek -> 1; 1 dequeue info");
  EXPECT_FALSE(without_takers(queue, Flags(3, true)));
  EXPECT_TRUE(without_takers(queue, {true, false, true}));
}

TEST(Relaxations, CrashedDequeuesStayBehindACallWhoseEffectIsNotKnown) {
  Model model = *find_model("fifo-queue");
  model.item_effect = [](const Call& call) {
    return call.argument == Value(1) ? ItemEffect{} : find_model("fifo-queue")->item_effect(call);
  };
  const ScenarioObject queue(model, "0 enqueue 1; 1 dequeue info; 0 dequeue -> nil");
  EXPECT_FALSE(without_takers(queue, Flags(3, true)));
  expect_phrases(verified(queue, {0, Core::kEnd, {0, 4}}).what, "op 2|must not be left out");
}

TEST(Cores, AConflictThatNeedsNoCrashedDequeuesIsPreferred) {
  const ScenarioObject queue(
      "fifo-queue",
      std::string(kTooFewTakers) + "0 enqueue 8; 0 enqueue 9; 0 dequeue -> 9; 0 dequeue -> 8");
  Decision decision = decide(queue.object, queue.model);
  decision.conflict = {0, 1, 2, 3, 4, 5};
  EXPECT_EQ(find_core(queue.object, queue.model, decision, {}).value().ops,
            (Positions{12, 14, 16, 18}));
}

TEST(Cores, ItemsThatAreInOrderAreNotBlamedInsteadOfCrashedDequeues) {
  for (int later = 0; later < 4; ++later) {
    const ScenarioObject queue(
        "fifo-queue", "0 enqueue a; 0 dequeue -> a; 0 dequeue ...; 1 enqueue b; 0 -> b;" +
                          numbered(later, "0 enqueue c#; 0 dequeue -> c#;") + kTooFewTakers);
    const Decision decision = decide(queue.object, queue.model);
    const Core core = find_core(queue.object, queue.model, decision, {}).value();
    EXPECT_EQ(verified(queue, core).proof, Proof::holds) << later;
  }
}

TEST(Cores, AreLookedForInThePartThatWasRefuted) {
  const ScenarioObject stale("register", "0 write 1; 0 write 2; 0 read -> 1; 0 write 3");
  Decision decision = decide(stale.object, stale.model);
  decision.refuted = View{2, 6};
  const Core core = find_core(stale.object, stale.model, decision, {}).value();
  EXPECT_EQ(core.from, 2U);
  EXPECT_EQ(core.ops, (Positions{2, 4}));
}

TEST(Cores, AreNotLookedForAfterAStopRequest) {
  const ScenarioObject wrong("register", "0 read -> 1");
  std::stop_source source;
  source.request_stop();
  EXPECT_FALSE(find_core(wrong.object, wrong.model, decide(wrong.object, wrong.model),
                         {.stop = source.get_token()}));
}

TEST(Cores, AVerdictWithoutOneSaysSoInItsEvidence) {
  Model model = *find_model("stack");
  model.item = [](const Call&) -> std::optional<Value> { throw std::runtime_error("broken"); };
  const Report report =
      make_linearizable(model, *model.parse_initial("empty"))->check(parse_scenario("0 pop -> 1"));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  expect_phrases(report.evidence.value().parts.at(0).reason, "no core was found");
}

}  // namespace
}  // namespace faultline::relaxation_test
