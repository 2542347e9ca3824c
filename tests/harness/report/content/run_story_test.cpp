#include "harness/report/content/story/run_story.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/fault_op.hpp"
#include "harness/core/hold.hpp"
#include "harness/report/content/run_events.hpp"
#include "harness/report/content/story/fault_words.hpp"
#include "harness/report/content/story/timeline.hpp"
#include "tests/harness/verdict/story.hpp"

namespace faultline::run_story_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;
using List = Value::List;
using Condition = FailureStory::Condition;

FailureStory told(const History& history, const char* finding,
                  const Explanation* explanation = nullptr) {
  const Json results{{"findings", Json::array({Json::parse(finding)})}};
  return failure_story({history, results, 3, 3, leaders_seen(history), nullptr, explanation})
      .value();
}

std::vector<std::string> texts(const FailureStory& story) {
  std::vector<std::string> all;
  for (const FailureStory::Step& step : story.steps) all.push_back(step.text);
  return all;
}

constexpr const char* kCrashOfN2 = R"({"kind": "node-crashed", "nodes": ["n2"], "time": 5000})";

TEST(RunStory, LinksAreAlsoCutByALagAndByARuleAboutAllMessages) {
  const auto cut_by = [](const char* f, const Value& value) {
    const History history = Story().does(10, f, value).history();
    return storytelling::timeline_of(history, {"n1", "n2", "n3"}, {}).changes.back().cut;
  };
  EXPECT_EQ(cut_by("lag", "n3"), (LinkSet{{0, 2}, {1, 2}, {2, 0}, {2, 1}}));
  EXPECT_EQ(cut_by("start-messages", List{"drop all n1>n2", "hold vote n2>n3"}), (LinkSet{{0, 1}}));
}

TEST(RunStory, AStaleReadHasItsLeadersItsFaultAndBothOperations) {
  Story run;
  run.does(0, "leader", "n2");
  run.does(10, "start-partition", List{"one", "n1>n2 n2>n1 n2>n3 n3>n2"});
  run.does(20, "await", List{"leader", "n1 n3", 1000, 40, Value(), List{"n1", 3}});
  run.writes(30, 31).reads(40, 41).does(50, "stop-partition");
  const FailureStory story = told(run.history(), R"({"kind": "stale-read", "events": [6, 7, 9]})");
  EXPECT_EQ(story.title, "Stale read, seen by a client of n2 (last known leader: n1)");
  ASSERT_THAT(texts(story),
              ElementsAre("n2 leads", "isolate n2 (the leader) from the other nodes", "n1 leads",
                          "write 1 via n1 is acknowledged", "read via n2 returns nil"));
  EXPECT_EQ(story.steps[1].before[1].condition, Condition::well);
  EXPECT_EQ(story.steps[4].before[1].condition, Condition::cut);
  EXPECT_EQ(story.steps[4].before[0].condition, Condition::well);
  EXPECT_EQ(story.steps[4].kind, FailureStory::Kind::failure);
}

TEST(RunStory, ItsTitleBlamesNoNodeIfOnlyAReadHasShownTheMissedValue) {
  const auto title_after = [](OpType end_of_write) {
    const Op write{10, 0, f::kWrite, OpType::invoke, {}, {}, {}};
    const Op read{20, 1, f::kRead, OpType::invoke, {}, {}, {}};
    History history{write, completion(write, end_of_write), read, completion(read, OpType::ok),
                    read,  completion(read, OpType::ok)};
    history[0].value = history[1].value = history[3].value = 19;
    return told(history, R"({"kind": "stale-read", "events": [2, 3, 5]})").title;
  };
  EXPECT_EQ(title_after(OpType::info), "Stale read, or read of an uncommitted write");
  EXPECT_EQ(title_after(OpType::ok), "Stale read, seen by a client of n2");
}

TEST(RunStory, ItsTitleTellsALostWriteFromAStaleRead) {
  const auto title_after = [](const char* fault, const std::vector<Value>& last_reads,
                              const char* data_of_n3 = "old") {
    Story run;
    run.writes(10, 11).does(20, fault, "n2").reads(30, 31).does(40, "healed");
    run.does(
        45, "compare-nodes",
        List{List{"n1", "", 1, "old"}, List{"n2", "", 1, "old"}, List{"n3", "", 1, data_of_n3}});
    History history = run.history();
    for (const Value& value : last_reads) {
      const Op read{50, 1, f::kRead, OpType::invoke, {}, {}, {}};
      history.insert(history.end(), {read, completion(read, OpType::ok)});
      history.back().value = value;
    }
    return told(history, R"({"kind": "stale-read", "events": [0, 1, 5]})").title;
  };
  EXPECT_THAT(title_after("restart", {Value(), Value()}), StartsWith("Lost write"));
  EXPECT_THAT(title_after("pause", {Value(), Value()}, "new"), StartsWith("Stale read or lost"));
  EXPECT_THAT(title_after("restart", {}), StartsWith("Stale read or lost write"));
  EXPECT_THAT(title_after("restart", {Value(), 1}), StartsWith("Stale read,"));
  EXPECT_THAT(title_after("pause", {}), StartsWith("Stale read,"));
}

TEST(RunStory, OfTheRulesForMessagesItTellsOnlyWhatHasChanged) {
  const MessageRule votes = require(MessageRule::parse("hold vote n1>n2"));
  const MessageRule appends = require(MessageRule::parse("drop append n3>n2"));
  Story run;
  Time at = 0;
  for (const Op& op : {messages_with({votes}), messages_with({votes, appends}),
                       messages_with({appends}), messages_with({appends})})
    run.does(at += 10, op.f.name().c_str(), op.value);
  const auto all = texts(told(run.history(), kCrashOfN2));
  ASSERT_THAT(all, ElementsAre(HasSubstr("vote"), HasSubstr("append"), StartsWith("end the rule"),
                               "n2 crashed"));
  EXPECT_THAT(all[1], testing::Not(HasSubstr("vote")));
  EXPECT_THAT(all[2], HasSubstr("vote"));
}

TEST(RunStory, AHoldWithoutAStackIsToldOnlyIfThereIsRoom) {
  const auto holds_told = [](const std::vector<std::string>& stacks) {
    Story run;
    Time at = 0;
    for (const std::string& stack : stacks) {
      at += kMillisecond;
      run.does(at, "thread-held", Hold{"lock", at, "n2", 0, at, stack}.value());
    }
    auto all = texts(told(run.history(), R"({"kind": "node-crashed", "time": 3500000})"));
    all.pop_back();
    return all;
  };
  EXPECT_THAT(holds_told({"`add`", "", ""}), ElementsAre(HasSubstr("1 ms"), HasSubstr("3 ms")));
  EXPECT_THAT(holds_told({"", "", "", "`late`"}),
              ElementsAre(HasSubstr("2 ms"), HasSubstr("3 ms")));
}

TEST(RunStory, TheRestartAfterAFailedCallIsToldWithWhatItLoses) {
  Story run;
  run.does(1, "kill", "n2").does(2, "start", "n2").does(3, "strike", List{"eio", "sync log", "n2"});
  run.does(4, "recover", "n2").does(4, "lost-writes", List{"n2", 7});
  const FailureStory story = told(run.history(), kCrashOfN2);
  EXPECT_EQ(story.steps.at(0).detail, "");
  EXPECT_EQ(story.steps.at(3).text, "restart n2");
  EXPECT_THAT(story.steps.at(3).detail, HasSubstr("7"));
}

TEST(RunStory, AnOldRunHasItsOperationsFromTheEvidence) {
  Story run;
  run.writes(30, 31).reads(40, 41).does(50, "kill", "n1");
  const Json results = Json::parse(R"({"checks": [{"verdict": "invalid"}]})");
  Evidence evidence;
  evidence.parts.emplace_back().core = Core{.ops = {0, 2}};
  EXPECT_THAT(texts(failure_story({run.history(), results, 3, 0, {}, &evidence}).value()),
              ElementsAre("write 1 is acknowledged", "read returns nil"));
}

TEST(RunStory, AHandOverNamesTheLeaderBeforeTheControllerDoes) {
  Story run;
  run.does(0, "leader", "n1").does(10, "hand-over", "n2").does(10, "leader", "n3");
  run.does(20, "hand-over", "n3", "it does not lead").does(30, "leader", List{"n2", 6});
  const auto leaders = leaders_of(run.history());
  ASSERT_EQ(leaders.size(), 2U);
  EXPECT_EQ(leaders[1].at, 11);
  EXPECT_EQ(leaders[1].term, 6U);
}

TEST(RunStory, ALeaderThatIsRestartedWithAnEmptyDiskLeadsNoLonger) {
  Story run;
  run.does(0, "leader", "n1").does(10, "file-damage", "n1=flipped", "no synced file");
  run.does(20, "wipe", "n1");
  EXPECT_EQ(leaders_of(run.history()).at(0).until, 21);
}

TEST(RunStory, OfManyFaultsItKeepsThoseOfTheNodeThatFailedAndCountsTheRest) {
  Story run;
  run.does(0, "strike", List{"power-after", "write log", "n2"});
  run.does(2, "lost-writes", List{"n2", 2}).does(4, "recover", "n2");
  for (Time at = 10; at < 1010; at += 10) run.does(at, "restart", "n3");
  const FailureStory story = told(run.history(), kCrashOfN2);
  EXPECT_LE(story.steps.size(), 14U);
  EXPECT_EQ(story.steps.front().text, "n2 lost power after it wrote to `log`");
  EXPECT_EQ(story.steps.front().detail, "n2 lost 2 unsynced writes");
  EXPECT_EQ(story.steps.back().text, "n2 crashed");
  std::size_t steps = 0;
  for (const FailureStory::Step& step : story.steps) steps += 1 + step.left_out;
  EXPECT_EQ(steps, 103U);
}

TEST(RunStory, AProvedCauseIsToldHoweverEarlyItWas) {
  Story run;
  run.does(0, "pause", "n1");
  for (Time at = 10; at < 1010; at += 10) run.does(at, "restart", "n3");
  EXPECT_THAT(texts(told(run.history(), kCrashOfN2)), testing::Not(Contains("pause n1")));
  Explanation explanation;
  explanation.story = {{0, "fault", "nemesis", "pause n1", "needed: a"},
                       {5, "message", "n2 -> n3", "Vote", "needed: b"}};
  const FailureStory story = told(run.history(), kCrashOfN2, &explanation);
  EXPECT_EQ(story.steps[0].text, "pause n1");
  EXPECT_EQ(story.steps[1].text, "n2 -> n3: Vote");
  EXPECT_THAT(story_text(story), HasSubstr("needed: a"));
}

TEST(RunStory, IdleFaultsAndRepeatedEndsAreNotToldAndAHealIsOnlyForItsNodes) {
  Story run;
  run.does(0, "kill", "n1 n2").does(5, "pause", "n1", "it is down").does(10, "start", "n2");
  for (Time at = 20; at < 60; at += 10) {
    run.dies(at, "n2", "exited with status 1").does(at + 5, "restarted", "n2");
  }
  const FailureStory story = told(run.history(), R"({"kind": "node-down", "nodes": ["n2"]})");
  ASSERT_THAT(texts(story), ElementsAre("kill n1 and n2", "start n2", "n2 ends by itself",
                                        "n2 did not come back"));
  EXPECT_EQ(story.steps[1].after[0].condition, Condition::down);
  EXPECT_EQ(story.steps[1].after[1].condition, Condition::well);
}

TEST(RunStory, EveryHealHasWords) {
  for (const FaultKind& kind : fault_kinds()) {
    if (kind.cure.f.empty()) continue;
    EXPECT_NE(storytelling::fault_words(invocation(kind.cure.f), {}).text, kind.cure.f.name());
  }
}

}  // namespace
}  // namespace faultline::run_story_test
