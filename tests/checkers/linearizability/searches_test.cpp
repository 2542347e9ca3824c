// The searches one by one: which histories each decides in few steps, and what it reports.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/linearizability/decide.hpp"
#include "checkers/linearizability/last_part.hpp"
#include "checkers/linearizability/narrow.hpp"
#include "checkers/linearizability/refutation.hpp"
#include "checkers/linearizability/shortcuts.hpp"
#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::searches_test {
namespace {

using Positions = std::vector<std::size_t>;

// Process i calls `f` with i, and all of these calls overlap.
std::string at_once(int count, const std::string& f) {
  return numbered(count, "# " + f + " # ...;") + numbered(count, "# -> #;");
}

// Only the last two of 18 crashed adds give the sum that is read.
std::string sum_of_the_last_two() {
  std::string text;
  for (int bit = 0; bit < 18; ++bit) text += "1 add " + std::to_string(1 << bit) + " info;";
  return text + "0 read -> " + std::to_string(3 << 16) + ";";
}

TEST(Searches, DepthFirstGoesFarBackWhenItIsStuck) {
  const ScenarioObject queue("fifo-queue",
                             "0 peek -> nil; 1 enqueue a ...; 2 enqueue b ...; 1 -> a; 2 -> b;" +
                                 at_once(10, "enqueue") + "0 dequeue -> b");
  EXPECT_EQ(
      search(queue.object, queue.model, {.steps = 20'000}, {{}, Strategy::depth_first, {16, 4}})
          .verdict,
      Verdict::valid);
}

TEST(Searches, DepthFirstKeepsTheOrderThatItFoundFromTheFirstOfSeveralStarts) {
  const ScenarioObject whole("register", "0 write 1; 0 read -> nil");
  const Relaxation relaxation(whole.object, whole.model, {2});
  const ObjectHistory part = relaxation.keep(relaxation.most());
  EXPECT_EQ(search(part, whole.model, {}, {{}, Strategy::depth_first}).linearization, Positions{2});
}

TEST(Searches, BreadthFirstFreesTheOrdersThatLedNowhere) {
  // Each of dozens of orders of the writes takes in all failed cas, and only few orders last.
  const std::string round = numbered(6, "# write # ...;") + "7 write 7;" +
                            numbered(40, "10# cas [9 9] ...;") + "7 write 7;" +
                            numbered(40, "10# fail mismatch;") + numbered(6, "# -> #;");
  std::string rounds;
  for (int i = 0; i < 55; ++i) rounds += round;
  const ScenarioObject writes("cas-register", rounds);
  CompiledScenario in(writes);
  BreadthFirst breadth(in.problem, in.table, in.usages, kAsRecorded);
  EXPECT_EQ(breadth.advance(10'000'000), Progress::valid);
  // The search takes 1.1 MB, and 2.1 MB if it keeps the orders that led nowhere.
  EXPECT_LT(breadth.memory_bytes(), 1'500'000U);
}

TEST(Searches, TheFewestCrashedOperationsAreTriedFirst) {
  ScenarioObject sum("counter", sum_of_the_last_two());
  sum.model.guide = nullptr;
  const Decision decision = search(sum.object, sum.model, {.steps = 80'000});
  EXPECT_EQ(decision.verdict, Verdict::valid) << decision.reason;
}

TEST(Searches, AnUndecidedRaceReportsTheSearchThatGotFarthest) {
  // Only the breadth-first search gets past the first read, once the race has spent about 40,000
  // steps. A verdict takes millions.
  ScenarioObject sum("counter", sum_of_the_last_two() + "0 read -> -1");
  sum.model.guide = nullptr;
  sum.model.loosen = nullptr;
  const Decision decision = search(sum.object, sum.model, {.steps = 60'000});
  EXPECT_EQ(decision.verdict, Verdict::unknown);
  // These are the invocations of the last two adds and of the first read.
  EXPECT_EQ(decision.linearization, (Positions{32, 34, 36}));
}

TEST(Searches, ANarrowSearchThatBeginsAnewRemembersHowFarItGot) {
  const ScenarioObject sum("counter", numbered(7, "1 add # info;") + "0 read -> 7; 0 read -> 99");
  CompiledScenario in(sum);
  Narrow narrow(in.problem, in.table, in.usages, kAsRecorded);
  bool is_past_the_first_read = false;
  Progress progress = Progress::running;
  for (int step = 0; step < 10'000 && progress == Progress::running; ++step) {
    progress = narrow.advance(1);
    is_past_the_first_read = is_past_the_first_read || !narrow.trace().empty();
    ASSERT_EQ(narrow.trace().empty(), !is_past_the_first_read);
  }
  EXPECT_EQ(progress, Progress::invalid);
  EXPECT_EQ(narrow.obstacle().position, in.problem.events.size() - 1);
}

TEST(Searches, AViolationFarBehindAHardPartIsProvedOnItsOwn) {
  const ScenarioObject stale(
      "register", at_once(24, "write") + numbered(40, "0 write a;") + "0 write b; 0 read -> a");
  const Decision decision = search(stale.object, stale.model, {.steps = 100'000}, {kAsRecorded});
  EXPECT_EQ(decision.verdict, Verdict::invalid);
  ASSERT_TRUE(decision.refuted);
  EXPECT_GT(decision.refuted->from, 48U);
}

TEST(Searches, ARefutationGoesOnWhenTheDepthFirstSearchRanOutOfMemory) {
  const ScenarioObject wrong("register",
                             numbered(7000, "0 write a;") + at_once(12, "write") + "0 read -> b");
  // The limit lies between 0.5 MB, with which the race ends undecided, and 2 MB, in which all
  // searches fit.
  const Decision decision =
      search(wrong.object, wrong.model, {.memory_bytes = 700'000}, {kAsRecorded});
  EXPECT_EQ(decision.search, "refutation") << decision.reason;
}

TEST(Searches, ARefutationWidensItsViewUntilItHasBothEndsOfTheViolation) {
  const ScenarioObject stale(
      "cas-register",
      "0 write 1; 0 write 2;" + numbered(40, "0 cas [9 9] fail mismatch;") + "0 read -> 1");
  CompiledScenario in(stale);
  DepthFirst stuck(in.problem, in.table, in.usages, kAsRecorded);
  ASSERT_EQ(stuck.advance(1000), Progress::invalid);
  for (const Reductions& reductions : {kAsRecorded, Reductions{}}) {
    Refutation refutation(in.problem, stale.model, stuck, reductions);
    EXPECT_EQ(refutation.advance(10'000), Progress::invalid);
  }
}

TEST(Searches, WithoutASearchTheOperationThatReturnedLastIsBlamed) {
  const ScenarioObject twice("fifo-queue", "0 enqueue 1; 0 dequeue -> 1; 0 dequeue -> 1");
  EXPECT_EQ(search(twice.object, twice.model).failure.value().op.invocation, 4U);
}

TEST(Searches, TheLastPartIsRefutedAroundThePlaceWhereItsSearchIsStuck) {
  const ScenarioObject stale("register", numbered(10, "0 write a;") + at_once(20, "write") +
                                             numbered(20, "0 write #; 0 read -> #;") +
                                             "0 write a; 0 write a; 0 write b; 0 read -> a;" +
                                             numbered(40, "0 write b;"));
  const ModelOptions options;
  const ReadContext with{stale.history, stale.model, stale.object.initial, options};
  LastPart part;
  part.advance(with, stale.key, 8, 4);
  ASSERT_GT(part.begin(), 0U);
  EXPECT_EQ(part.judge(with, stale.key, {.steps = 4000}), Verdict::invalid);
}

// Returns whether pieces of two operations lead to a linearization, and counts the pieces.
bool is_linearized_in_pieces(const ScenarioObject& scenario, int& pieces) {
  const ModelOptions options;
  const ReadContext with{scenario.history, scenario.model, scenario.object.initial, options};
  pieces = 0;
  const auto go_on = [&](std::size_t) { return ++pieces > 0; };
  return linearize_in_pieces(with, scenario.key, {}, go_on, {2, 0}).has_value();
}

TEST(Searches, APieceMayReadAWriteThatReturnsInALaterPiece) {
  int pieces = 0;
  EXPECT_TRUE(is_linearized_in_pieces(
      {"register", "1 write 9 ...;" + numbered(5, "0 read -> 9;") + "1 -> 9"}, pieces));
}

TEST(Searches, PiecesAreGivenUpAsSoonAsStatesAreNotValues) {
  int pieces = 0;
  EXPECT_FALSE(is_linearized_in_pieces({"kv", "key 1;" + numbered(6, "0 append a;")}, pieces));
  EXPECT_EQ(pieces, 1);
  EXPECT_FALSE(is_linearized_in_pieces({"counter", "0 add 1"}, pieces));
  EXPECT_EQ(pieces, 0);
}

}  // namespace
}  // namespace faultline::searches_test
