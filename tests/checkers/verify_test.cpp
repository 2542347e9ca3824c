// Evidence that was damaged or made up is refused, and the verifier says why.
#include "checkers/verify.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/drained_queue.hpp"
#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::verify_test {
namespace {

using Part = Evidence::Part;

Part order(std::vector<std::size_t> ops) {
  return {{}, Verdict::valid, std::move(ops)};
}

Part core(std::vector<std::size_t> ops, std::uint32_t from = 0, std::uint32_t to = Core::kEnd) {
  return {{}, Verdict::invalid, {}, Core{from, to, std::move(ops)}};
}

Evidence evidence_of(const Model& model, const Part& part, const char* initial = nullptr) {
  const Value state = *model.parse_initial(initial == nullptr ? model.default_initial : initial);
  return {std::string(model.name), state, false, {part}};
}

// Returns "holds", or why the first part does not.
std::string outcome(const OpResult<std::vector<Verification>>& all) {
  if (!all) return "error: " + all.error().what;
  const Verification& first = all->front();
  if (first.proof == Proof::holds) return "holds";
  return (first.proof == Proof::fails ? "fails: " : "missing: ") + first.what;
}

void expect_proof(const char* name, const char* history, const Part& part, const char* phrases,
                  const char* initial = nullptr) {
  SCOPED_TRACE(history);
  const Model& model = *find_model(name);
  expect_phrases(outcome(verify(parse_scenario(history), model, evidence_of(model, part, initial))),
                 phrases);
}

TEST(Verify, ALinearizationHasEachOperationOnceInALegalOrder) {
  const char* history = "0 write 1; 1 read -> 1; 1 read -> 1; nemesis kill n1";
  expect_proof("register", history, order({0, 2, 4}), "holds");
  expect_proof("register", history, order({0, 2, 4, 6}), "fails: op 6 does not belong");
  expect_proof("register", history, order({0, 2, 2, 4}), "fails: op 2 occurs twice");
  expect_proof("register", history, order({2, 0, 4}), "fails: op 2|not legal");
  expect_proof("register", history, order({0, 2}), "fails: op 4|missing");
  expect_proof("register", history, order({0, 4, 2}), "fails: op 4 comes before");
  expect_proof("register", "key 1; 0 write 1", order({0}), "fails|no such key");
}

TEST(Verify, OperationsAreReadAsTheCheckerReadsThem) {
  expect_proof("register", "0 write 1; 0 -> 1", order({0}), "holds");
  expect_proof("register", "0 write -> 1; 0 read -> 1", order({0, 2}), "holds");
  expect_proof("register", "0 pop", order({0}), "error|does not know");
  expect_proof("versioned-register", "0 write 1", order({0}), "error|[version value]");
  expect_proof("owner-aware-mutex", "0 acquire; 0 release", order({0, 2}), "holds");
  expect_proof("owner-aware-mutex", "0 acquire; 1 release", order({0, 2}), "fails|not legal");
}

TEST(Verify, ACoreOfARegisterAllowsForAllThatItLeavesOut) {
  const char* fits = "fails: the operations of the core are linearizable";
  expect_proof("register", "0 write 1; 0 read -> 2", core({2}), "holds");
  expect_proof("register", "0 write 1; 0 read -> 2", core({2, 7}), "fails: op 7|outside the range");
  expect_proof("register", "0 read -> 2; 1 read info", core({0, 2}),
               "fails: op 2|outside the range");
  expect_proof("register", "0 write 1; 0 read -> 1", core({2}), fits);
  expect_proof("register", "0 write 1; 0 read -> 1", core({2}, 2), fits);
  expect_proof("cas-register", "0 write 1; 0 cas [nil 2] fail mismatch", core({2}, 2), fits);
}

TEST(Verify, ACoreOfACollectionLeavesOutOnlyWholeItems) {
  const char* twice = "0 enqueue 1; 0 enqueue 2; 0 dequeue -> 1; 0 dequeue -> 1";
  expect_proof("fifo-queue", twice, core({0, 4, 6}), "holds");
  expect_proof("fifo-queue", twice, core({4, 6}), "fails: op 0|must not be left out");
  expect_proof("fifo-queue", twice, core({4, 6}, 4), "fails|starts inside");
  expect_proof("fifo-queue", "0 dequeue -> 1; 0 dequeue -> 2", core({2}), "fails: op 0", "1,2");
  expect_proof("counter", "0 add 1; 0 read -> 1", core({2}), "fails|are linearizable");
  expect_proof("counter", "0 add 1; 0 read -> 2", core({2}), "holds");
  expect_proof("set", "0 add 1; 0 add 2; 0 read -> [1 2]", core({0, 4}), "fails|are linearizable");
}

TEST(Verify, ACrashedDequeueIsLeftOutOnlyIfNothingWasLeftForIt) {
  expect_proof("fifo-queue", "0 enqueue 1; 1 dequeue info; 0 dequeue -> nil", core({0, 4}),
               "fails: op 2|must not be left out");
  expect_proof("fifo-queue", "0 enqueue 1; 1 dequeue info; 0 dequeue -> nil; 0 dequeue -> 1",
               core({0, 4, 6}), "holds");
}

TEST(Verify, AModelWhoseEffectsAreNotItsStepsProvesNothing) {
  Model model = *find_model("register");
  model.step = [](const Value& state, const Call& call) {
    return call.result == state ? std::nullopt : std::optional(state);
  };
  model.pure = never_pure;
  const History history = parse_scenario("0 read -> 2");
  expect_phrases(outcome(verify(history, model, evidence_of(model, core({0})))),
                 "fails|contradicts itself");
}

TEST(Verify, EffectsAreComparedWithStepsInEveryStateThatTheCoreNames) {
  Model model = *find_model("register");
  model.step = [](const Value&, const Call&) { return std::optional<Value>(); };
  expect_phrases(
      outcome(verify(parse_scenario("0 read -> 2"), model, evidence_of(model, core({0})))),
      "fails|contradicts itself|in the state 2");
}

TEST(Verify, ACallThatTheModelDoesNotKnowIsNotPrepared) {
  Model model = *find_model("register");
  model.prepare = [](Call call, const ModelOptions&) {
    ADD_FAILURE() << call.f.name() << " was prepared";
    return call;
  };
  EXPECT_FALSE(verify(parse_scenario("0 pop"), model, evidence_of(model, order({0}))));
}

TEST(Verify, ACounterexampleIsShownOnlyForEvidenceOfTheSameHistory) {
  const auto is_shown = [](const char* history, Part part) {
    part.key = 2;
    const Evidence evidence = evidence_of(*find_model("register"), part);
    return view_counterexample(parse_scenario(history), evidence, {}).has_value();
  };
  const char* history = "key 1; 0 write 1; key 2; 0 read -> 1";
  EXPECT_TRUE(is_shown(history, core({2})));
  EXPECT_TRUE(is_shown(history, {{}, Verdict::invalid}));
  EXPECT_FALSE(is_shown(history, core({0})));
  EXPECT_FALSE(view_counterexample(parse_scenario(history), Evidence{"register"}, {}));
  EXPECT_FALSE(is_shown(history, order({2})));
  EXPECT_FALSE(is_shown("key 2; 0 write 1; 0 read -> 1", core({2})));
  EXPECT_FALSE(is_shown("key 2; 0 write 1; 0 pop", core({2})));
}

// Restates, judges and verifies a history, as is done with a file.
void expect_drained(const char* name, const std::string& text, Verdict verdict) {
  SCOPED_TRACE(name + (": " + text));
  const Model& model = *find_model(name);
  const Value initial = *model.parse_initial(model.default_initial);
  History history = parse_scenario(text);
  std::vector<std::uint32_t> lines;
  restate(history, lines, model);
  const Report report = make_drained_queue(model, initial)->check(history);
  expect_report(report, verdict, "");
  ASSERT_TRUE(report.evidence);
  EXPECT_EQ(report.evidence->initial, initial);
  EXPECT_EQ(outcome(verify_drained_queue(history, model, *report.evidence)), "holds");
}

// While the drain runs, a dequeue finds nothing, and only then is 2 enqueued. So 1 was taken first.
TEST(Verify, ADrainTookItsItemsInTheOrderThatItLists) {
  const std::string during =
      "0 enqueue 1; 1 drain ...; 0 enqueue 3; 0 dequeue -> 3;"
      "0 dequeue -> nil; 0 enqueue 2;";
  for (const char* model : {"fifo-queue", "priority-queue", "bag"}) {
    expect_drained(model, during + "1 -> [1 2]", Verdict::valid);
    expect_drained(model, during + "1 -> [2 1]", Verdict::invalid);
  }
}

TEST(Verify, ADrainEndsOnlyWhenTheQueueIsEmpty) {
  // The queue is never empty after 2 was taken.
  const std::string history =
      "1 drain ...; 0 enqueue 1; 0 dequeue -> 1; 0 enqueue 2 ...;"
      "2 enqueue 3 ...; 0 -> 2; 2 -> 3; 0 enqueue 4; 1 -> [2 4]";
  for (const char* model : {"fifo-queue", "priority-queue", "bag", "at-least-once-queue"}) {
    expect_drained(model, history, Verdict::invalid);
  }
}

TEST(Verify, QueuesAndStacksTakeEachOthersWords) {
  expect_drained("fifo-queue", "0 push 1; 0 push 2; 0 pop -> 1", Verdict::valid);
  expect_drained("stack", "0 enqueue 1; 0 enqueue 2; 0 dequeue -> 2", Verdict::valid);
}

TEST(Verify, ADrainOfUnknownOutcomeMayHaveTakenAnything) {
  expect_drained("fifo-queue", "0 enqueue 1; 1 drain info; 0 dequeue -> nil", Verdict::valid);
  expect_drained("fifo-queue", "0 enqueue 1; 1 drain fail; 1 dequeue -> nil", Verdict::invalid);
}

TEST(Verify, RequestsThatAreNoOwnersLeaveTheLockToTheProcess) {
  expect_drained("owner-aware-mutex", "0 acquire 1; 0 release 2; 1 acquire 3; 2 acquire 4 ...",
                 Verdict::valid);
  expect_drained("fenced-mutex", "0 acquire 9; 0 release 8; 1 acquire 7; 1 release 6",
                 Verdict::valid);
}

TEST(Verify, ADrainHandsOutTheSmallestOrOldestFirstUnlessItsEnqueueMayBeLate) {
  const std::string meanwhile = "1 drain ...; 0 enqueue 0; 0 dequeue -> 0; 1 -> [2 1]";
  expect_drained("priority-queue", "2 enqueue 1; 3 enqueue 2;" + meanwhile, Verdict::invalid);
  expect_drained("priority-queue", "2 enqueue 1 info; 3 enqueue 2;" + meanwhile, Verdict::valid);
  expect_drained("fifo-queue", "2 enqueue 1 info; 3 enqueue 2;" + meanwhile, Verdict::valid);
}

TEST(Verify, AnOrderThatSwapsTheStepsOfADrainIsRefused) {
  for (const char* name : {"fifo-queue", "priority-queue", "bag", "at-least-once-queue"}) {
    SCOPED_TRACE(name);
    const Model& model = *find_model(name);
    History history = parse_scenario(
        "0 enqueue 1; 0 enqueue 1; 1 drain ...; 0 enqueue 1; 0 dequeue -> 1; 1 -> [1 1]");
    std::vector<std::uint32_t> lines;
    restate(history, lines, model);
    Evidence evidence =
        make_drained_queue(model, *model.parse_initial("empty"))->check(history).evidence.value();
    EXPECT_EQ(outcome(verify_drained_queue(history, model, evidence)), "holds");
    std::vector<std::size_t*> steps;
    for (std::size_t& op : evidence.parts.at(0).linearization) {
      if (turn_of(history[op].value)) steps.push_back(&op);
    }
    std::swap(*steps.at(0), *steps.at(1));
    EXPECT_EQ(outcome(verify(history, model, evidence)), "holds");
    expect_phrases(outcome(verify_drained_queue(history, model, evidence)), "fails");
  }
}

TEST(Verify, AnItemMayBeAList) {
  expect_drained("fifo-queue", "0 enqueue [a b c d]; 0 dequeue -> [a b c d]", Verdict::valid);
}

}  // namespace
}  // namespace faultline::verify_test
