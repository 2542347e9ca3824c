// The operations, states and times that a counterexample shows.
#include "checkers/linearizability/counterexample.hpp"
#include "checkers/labels.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/linearizability/lanes.hpp"
#include "checkers/linearizability/likely_cause.hpp"
#include "checkers/linearizability/story.hpp"
#include "checkers/linearizable.hpp"
#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::counterexample_test {
namespace {

using Positions = std::vector<std::size_t>;

CounterexampleView view_of(const ScenarioObject& wrong, const std::optional<Core>& core) {
  return view_counterexample(wrong.history, {}, wrong.object, wrong.model,
                             decide(wrong.object, wrong.model), core);
}

// Returns the invocations of the operations that the story of a core tells of.
Positions operations_in_story(const ScenarioObject& wrong, const Positions& core,
                              std::uint32_t from = 0) {
  const CounterexampleView view = view_of(wrong, Core{from, Core::kEnd, core});
  Positions positions;
  for (const auto& operation : view.story.value().operations)
    positions.push_back(operation.invoked);
  return positions;
}

TEST(Counterexamples, OnlyAStaleValueIsToldByFewerOperationsThanItsCoreHas) {
  const Positions all = {0, 2, 4, 6};
  EXPECT_EQ(operations_in_story({"register", "0 write 1; 0 write 1; 0 write 2; 0 read -> 1"}, all),
            (Positions{2, 4, 6}));
  EXPECT_EQ(operations_in_story({"register", "0 write 1; 0 write 1; 0 write 2; 0 read -> 7"}, all),
            all);
  EXPECT_EQ(
      operations_in_story(
          {"cas-register", "0 write 1; 0 read -> 1; 0 write 2; 0 cas [2 3] fail mismatch"}, all),
      all);
  EXPECT_EQ(operations_in_story(
                {"fifo-queue", "0 enqueue 1; 0 enqueue 2; 0 dequeue -> 2; 0 dequeue -> 1"}, all),
            all);
}

TEST(Counterexamples, TheLastWriteOfAStaleValueIsToldEvenIfItIsBeforeTheCore) {
  EXPECT_EQ(
      operations_in_story({"register", "0 write 1; 0 write 1; 0 write 2; 0 read -> 1"}, {4, 6}, 4),
      (Positions{2, 4, 6}));
}

TEST(Counterexamples, ACoreThatReachesToTheEndOfTheHistoryIsOpen) {
  const CounterexampleView view = view_of({"register", "0 read -> 1"}, Core{0, Core::kEnd, {0}});
  EXPECT_EQ(view.core.value().to, CounterexampleView::kOpen);
}

TEST(Counterexamples, AStaleReadWithoutACoreHasNoLikelyCause) {
  EXPECT_FALSE(view_of({"register", "0 write 1; 0 write 2; 0 read -> 1"}, std::nullopt).cause);
}

TEST(Counterexamples, ACallOfACounterMakesNoValueToBeBlamed) {
  const ScenarioObject add("counter", "0 add 1");
  EXPECT_FALSE(value_made(add.model, add.object.call_of(0)));
}

TEST(Counterexamples, NeitherNilNorAValueThatWasWrittenIsCalledUnwritten) {
  const char* phrases = "which no other operation explains|!nothing had written";
  expect_reports(
      *make_linearizable(*find_model("cas-register"), 0),
      {{"0 read -> nil", Verdict::invalid, phrases}, {"0 cas [1 1]", Verdict::invalid, phrases}});
}

TEST(Counterexamples, StatesBeyondTheFirstEightAreCounted) {
  expect_reports(
      *make_linearizable(*find_model("register"), 0),
      {{numbered(7, "# write # info;") + "0 read -> 99", Verdict::invalid, "6 or 7."},
       {numbered(8, "# write # info;") + "0 read -> 99", Verdict::invalid, "7 or one other"},
       {numbered(9, "# write # info;") + "0 read -> 99", Verdict::invalid, "or one of 2 others"}});
}

TEST(Counterexamples, NoStatesAndNoOrderAreShownIfNoneAreKnown) {
  const ScenarioObject wrong("register", "0 write 1; 0 write 2; 0 read -> 1");
  const Decision decision = search(wrong.object, wrong.model);
  expect_phrases(explain(wrong.history, {}, wrong.object, wrong.model, decision, {}, {}).text,
                 "no order of all operations allows it|!could only be|!longest linearization");
}

TEST(Counterexamples, ADrawingHasAtMost28Bars) {
  const std::string round = numbered(16, "# write 1 ...;") + numbered(16, "# -> 1;");
  const ScenarioObject wrong("register", "0 read ...;" + round + round + "0 -> 2");
  const Decision decision = decide(wrong.object, wrong.model);
  std::string text = explain(wrong.history, {}, wrong.object, wrong.model, decision, {}, {}).text;
  text.resize(text.find(kDetailsFollow));
  const std::string drawing = text.substr(text.find("  process 0"));
  EXPECT_EQ(std::ranges::count(drawing, '|'), 2 * 28) << drawing;
}

TEST(Counterexamples, TheTimeOfTheMarkedBarIsShownWhereOnlyOneHasRoom) {
  const std::vector<Bar> bars = {{0, "write 1", 0, 2, false, "1.000 s"},
                                 {1, "read 2", 1, 3, true, "1.001 s"}};
  expect_phrases(draw_lanes(bars).back(), "1.001 s|!1.000 s");
}

TEST(Counterexamples, AnOperationDoesNotOutdateTheValueThatItReturns) {
  const Deed write{.subject = "write 1", .claim = "finished", .begin = 0, .end = 1, .left = 1};
  const Deed swap{
      .subject = "swap 2", .claim = "returned 1", .begin = 2, .end = 3, .found = 1, .left = 2};
  expect_phrases(tell({write, swap}, {}), "swap 2 returned 1|!still");
}

TEST(Counterexamples, OperationsOfWhichNoneEndedAreOnlyListed) {
  const Deed one{.subject = "write 1", .label = "write 1", .ended = Deed::End::unknown};
  const Deed two{.subject = "write 2", .label = "write 2", .ended = Deed::End::later};
  EXPECT_EQ(tell({one, two}, {}),
            "no order of these 2 operations explains them all: write 1, write 2");
}

}  // namespace
}  // namespace faultline::counterexample_test
