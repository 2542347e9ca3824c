#include "harness/report/content/facts/run_focus.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/history_builder.hpp"

namespace faultline::run_focus_test {
namespace {

using testing::ElementsAre;

std::vector<std::size_t> shown_by(const char* results) {
  const History history =
      HistoryBuilder().done(0, "write", 1).done(kNemesis, "kill").done(1, "read");
  return shown_events(Json::parse(results), history);
}

TEST(ShownEvents, AreThoseOfClientsInTheFirstFinding) {
  EXPECT_THAT(shown_by(R"({"findings": [{"events": [3, 4, 5, 99]}, {"events": [0]}],
                           "checks": [{"verdict": "invalid", "text": "  line 2 "}]})"),
              ElementsAre(4, 5));
  EXPECT_THAT(shown_by(R"({"findings": [{"events": [3]}, {"events": [4, 5]}]})"), ElementsAre());
}

TEST(ShownEvents, OfAnOldRunAreInItsText) {
  EXPECT_THAT(shown_by(R"({"checks": [{"verdict": "valid", "text": "  line 3 "},
      {"verdict": "invalid", "text": "lost\n  line 2 \n  line 6 \n  line   process\n"}]})"),
              ElementsAre(0, 4));
}

// Returns a write at 10 s, a kill at 20 s and a read at 30 s, each of which takes a second.
History spaced_history() {
  History history = HistoryBuilder().done(0, "write", 1).done(kNemesis, "kill").done(1, "read");
  for (std::size_t i = 0; i < history.size(); ++i) {
    history[i].time = static_cast<Time>(10 + i / 2 * 10 + i % 2) * kSecond;
  }
  return history;
}

TEST(Focus, OfAFindingWithoutEventsIsAroundItsTime) {
  const Focus focus =
      focus_of(Json::parse(R"({"findings": [{"time": 750000000}]})"), spaced_history(), nullptr);
  EXPECT_THAT(focus.moments, ElementsAre(750 * kMillisecond));
  EXPECT_EQ(focus.window.from, 0);
  EXPECT_LT(focus.window.to, 2 * kSecond);
}

TEST(Focus, HasBothEndsOfTheOperationsOfEachChecksFirstFinding) {
  const Json results = Json::parse(R"({"findings": [{"check": "set", "events": [1]},
      {"check": "set", "events": [3]}, {"check": "other", "events": [4]}]})");
  const Focus focus = focus_of(results, spaced_history(), nullptr);
  EXPECT_THAT(focus.events, ElementsAre(0, 1, 4, 5));
  EXPECT_LT(focus.window.from, 10 * kSecond);
  EXPECT_GT(focus.window.to, 31 * kSecond);
}

TEST(Focus, LeavesOutTheLateRecordOfAFindingAndLaterSymptoms) {
  const Json results = Json::parse(R"({"findings": [{"check": "a", "events": [3], "time": 5},
      {"check": "b", "events": [5], "time": 31000000000}]})");
  const Focus focus = focus_of(results, spaced_history(), nullptr);
  EXPECT_THAT(focus.moments, ElementsAre(5));
  EXPECT_THAT(focus.records, ElementsAre(3));
}

TEST(Focus, OfAnExplainedRunIsItsCause) {
  const Json results = Json::parse(R"({"findings": [{"events": [5]}]})");
  Explanation explanation;
  EXPECT_FALSE(focus_of(results, spaced_history(), &explanation).is_of_cause);
  explanation.window = {20 * kSecond, 21 * kSecond};
  const Focus focus = focus_of(results, spaced_history(), &explanation);
  EXPECT_GT(focus.window.from, 19 * kSecond);
  EXPECT_LT(focus.window.to, 22 * kSecond);
}

TEST(Focus, OfBrokenResultsIsTheLastFault) {
  for (const char* text : {"3", R"({"findings": 3})", R"({"findings": [{"events": [-1, "x"]}]})"}) {
    EXPECT_THAT(focus_of(Json::parse(text), spaced_history(), nullptr).moments,
                testing::Each(testing::AnyOf(20 * kSecond, 21 * kSecond)));
  }
}

}  // namespace
}  // namespace faultline::run_focus_test
