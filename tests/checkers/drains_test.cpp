// The dequeues that a drain becomes, when they need turns, and the reports about those turns.
#include "checkers/drains.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/drained_queue.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::drains_test {
namespace {

History restated(const char* model, std::string_view scenario, const Value& initial = {}) {
  History history = parse_scenario(scenario);
  std::vector<std::uint32_t> lines;
  restate(history, lines, *find_model(model), {.initial = initial});
  return history;
}

std::string text_of(const History& history) {
  std::string text;
  for (const Op& op : history) text += to_string(op) + "\n";
  return text;
}

void expect_restated(const char* model, std::string_view scenario, std::string_view expected) {
  EXPECT_EQ(text_of(restated(model, scenario)), text_of(parse_scenario(expected))) << model;
}

// Turns cost a second search, so a drain gets them only if its steps have no certain place.
TEST(Drains, HaveTurnsOnlyIfOthersAreInTheWay) {
  const struct {
    const char* scenario;
    std::ptrdiff_t turns;
  } cases[] = {
      {"1 enqueue 1; 1 enqueue 2; 0 drain ...; 1 dequeue -> 1; 0 -> [2]", 2},
      {"0 drain ...; 1 drain ...; 2 enqueue 1; 2 enqueue 2; 1 -> [1]; 0 -> [2]", 4},
      // Equal items were all there before the drain began.
      {"1 enqueue 1; 1 enqueue 1; 0 drain -> [1 1]", 0},
      // The other drain is over.
      {"1 enqueue 1; 0 drain -> [1]; 0 drain ...; 1 enqueue 2; 0 -> [2]", 0},
      // The dequeue is of another queue.
      {"key 1; 1 enqueue 1; 0 drain ...; key 2; 1 enqueue 2; 1 dequeue -> 2; key 1; 0 -> [1]", 0},
      // The order is wrong whatever the dequeue did.
      {"1 enqueue 1; 1 enqueue 2; 1 enqueue 3; 0 drain ...; 1 dequeue -> 1; 0 -> [3 2]", 0},
  };
  for (const auto& [scenario, turns] : cases) {
    const auto has_turn = [](const Op& op) { return turn_of(op.value).has_value(); };
    EXPECT_EQ(std::ranges::count_if(restated("fifo-queue", scenario), has_turn), turns) << scenario;
  }
}

TEST(Drains, ACrashedOneBecomesADequeueForEachEnqueueThatMayHaveHappenedAndOneMore) {
  const History history =
      restated("fifo-queue", "1 enqueue 1; 1 enqueue 2 fail; 1 enqueue 3 info; 0 drain info");
  const auto begins = [](const Op& op) { return op.f == f::kDequeue && op.type == OpType::invoke; };
  EXPECT_EQ(std::ranges::count_if(history, begins), 3);
}

TEST(Drains, OneThatNeverEndsIsOverWhenItsDequeueFindsNothing) {
  expect_restated("fifo-queue", "0 enqueue 1; 1 drain ...; 1 dequeue -> 1; 1 dequeue -> nil",
                  "0 enqueue 1; 1 dequeue -> 1; 1 dequeue -> nil");
}

TEST(Drains, AWordIsAnItemIfSomebodyEnqueuedIt) {
  expect_restated("fifo-queue", "0 enqueue pear; 1 drain -> pear",
                  "0 enqueue pear; 1 dequeue -> pear; 1 dequeue -> nil");
  expect_restated("fifo-queue", "0 enqueue pear; 1 drain -> exhausted",
                  "0 enqueue pear; 1 dequeue -> nil");
}

TEST(Drains, CompletionsAreThoseOfClientsOnly) {
  EXPECT_EQ(completions_in(parse_scenario("0 drain ...; nemesis kill n1; 0 -> []")),
            (std::vector<std::size_t>{3, SIZE_MAX, SIZE_MAX, SIZE_MAX}));
}

TEST(Restating, LeavesFaultsAloneWhateverTheirNames) {
  const std::string faults = "nemesis push n1; nemesis drain ...; nemesis dequeue n2;";
  expect_restated("fifo-queue", faults + "0 drain -> []", faults + "0 dequeue -> nil");
}

TEST(Restating, RenamesPushAndPopOnlyForQueuesAndStacks) {
  expect_restated("register", "0 push 1; 0 pop -> 1", "0 push 1; 0 pop -> 1");
}

TEST(Restating, RemovesRepeatedElementsOnlyFromReadsOfASet) {
  const std::string adds = "0 add 1; 0 add 1; 0 add [1 1];";
  expect_restated("set", adds + "0 read -> [1 1]", adds + "0 read -> [1]");
}

const Value kAtFirst(Value::List{9, 1, 2});

// Only the turns show that the drain lists its items in the wrong order. `others` is the number of
// enqueues that are open meanwhile.
Report judge_out_of_turn(int others, const Limits& limits = {}) {
  const std::string scenario = "0 drain ...; 1 dequeue -> 9;" +
                               numbered(others, "1# enqueue 1# ...;") + "0 -> [2 1];" +
                               numbered(others, "1# -> 1#;");
  return make_drained_queue(*find_model("fifo-queue"), kAtFirst, {}, limits)
      ->check(restated("fifo-queue", scenario, kAtFirst));
}

TEST(DrainedQueue, ReportsAViolationOfTurnsInTheTermsOfTheQueue) {
  const Report report = judge_out_of_turn(0);
  expect_report(report, Verdict::invalid, "dequeue|!turn of a drain");
  ASSERT_TRUE(report.evidence);
  EXPECT_EQ(report.evidence->initial, kAtFirst);
}

TEST(DrainedQueue, SaysIfOnlyTheTurnsAreUndecided) {
  expect_report(judge_out_of_turn(20, {.steps = 1000}), Verdict::unknown,
                "not known whether drains can have taken their items in this order");
}

}  // namespace
}  // namespace faultline::drains_test
