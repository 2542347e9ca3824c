#include "harness/report/content/run_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/report/content/facts/run_facts.hpp"
#include "tests/harness/verdict/story.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(RunEvents, AFaultLastsUntilItIsMended) {
  Story story;
  story.does(10, "kill", "n1").does(20, "start-partition", Value::List{"halves", "n1>n2"});
  story.does(40, "start", "n1").does(50, "restart", "n3").does(60, "await-election", 5);
  story.does(70, "pause", {}, "no leader known").does(80, "healed");
  const auto faults = faults_of(story.history());
  ASSERT_EQ(faults.size(), 3U);
  EXPECT_EQ(faults[0].name, "kill");
  EXPECT_EQ(faults[0].from, 10) << "it may have struck as soon as it was asked for";
  EXPECT_EQ(faults[0].to, 41);
  EXPECT_EQ(faults[1].name, "partition");
  EXPECT_EQ(faults[1].f, "start-partition");
  EXPECT_EQ(faults[1].what, "halves n1>n2");
  EXPECT_EQ(faults[1].text(), "partition from n1 to n2");
  EXPECT_EQ(faults[0].text(), "kill n1");
  EXPECT_EQ(faults[1].to, kNever) << "nothing mended it";
  EXPECT_EQ(faults[2].f, "restart");
  EXPECT_EQ(faults[2].to, 51) << "over at once";
}

TEST(RunEvents, AStrikeBeginsWhenItHitsAndOwnsWhatWasLost) {
  Story story;
  story.does(1, "kill", "n1").does(3, "start", "n1").does(5, "leader", "n1");
  story.does(10, "strike", Value::List{"rare", "n1", 7}, "no node got there");
  story.does(20, "strike", Value::List{"power-after", "write log", "n1"});
  story.does(22, "lost-writes", Value::List{"n1", 2}).does(30, "recover", "n1");
  story.does(40, "strike", Value::List{"delay", "sync log", "n2", 1, 500});
  const auto faults = faults_of(story.history());
  ASSERT_EQ(faults.size(), 3U);
  EXPECT_EQ(faults[0].text(), "kill n1");
  EXPECT_EQ(faults[1].text(), "n1 lost power after it wrote to `log` (n1 lost 2 unsynced writes)");
  EXPECT_THAT(std::pair(faults[1].from, faults[1].to), Pair(21, 31));
  EXPECT_EQ(faults[2].to, 41 + 500 * kMillisecond) << "it ends by itself";
  EXPECT_EQ(leaders_of(story.history()).at(0).until, 21);
}

TEST(RunEvents, WhatAPowerFailureTookStandsBesideIt) {
  Story story;
  story.does(10, "kill", "n1").does(20, "start", "n1").does(30, "restart", "n2 n3");
  story.does(31, "pause", "n2")
      .does(32, "leader", "n1")
      .does(33, "lost-writes", Value::List{"n2", 1});
  story.does(34, "lost-writes", Value::List{"n3", 12});
  story.does(35, "lost-writes", Value::List{"n4", 2});
  const auto faults = faults_of(story.history());
  ASSERT_EQ(faults.size(), 4U);
  EXPECT_EQ(faults[0].text(), "kill n1");
  EXPECT_EQ(faults[3].text(), "lost-writes n4 lost 2 unsynced writes") << "who did it is not known";
  EXPECT_EQ(faults[1].text(),
            "restart n2 n3 (n2 lost 1 unsynced write) (n3 lost 12 unsynced writes)");
  const auto marks = marks_of(story.history());
  ASSERT_EQ(marks.size(), 1U);
  EXPECT_EQ(marks[0].name, "leader");
}

// To cut a network takes a while; the text of the counterexample says when it was done.
TEST(RunEvents, TheLastFaultIsToldOfAsInTheTerminal) {
  const auto told = [](Time failed) {
    RunPage page;
    page.timed = true;
    page.faults = faults_of({{kSecond, kNemesis, Symbol::of("pause"), OpType::invoke, {}, {}, "n1"},
                             {kSecond + 250 * kMillisecond,
                              kNemesis,
                              Symbol::of("pause"),
                              OpType::info,
                              {},
                              {},
                              "n1"}});
    page.failure = {failed, 0, ""};
    add_last_fault(page);
    return page.failure->fault;
  };
  EXPECT_EQ(told(2 * kSecond), "pause n1 at 1.250 s, still active");
  EXPECT_EQ(told(kSecond + 1), "pause n1 at 1.000 s, still active") << "it may have struck";
}

TEST(RunEvents, ANodeIsBrokenUntilItIsMendedItself) {
  Story story;
  story.does(10, "kill", "n1 n2").does(20, "kill", "n3").does(30, "start", "n2 n3");
  story.does(40, "start", "n1").does(50, "skew-clock", "n1=2000 n2=500");
  story.does(60, "skew-clock", "n2=900").does(70, "restore-clock");
  std::vector<Time> ends;
  for (const auto& fault : faults_of(story.history())) ends.push_back(fault.to);
  EXPECT_THAT(ends, ElementsAre(41, 31, 71, 71));
}

TEST(RunEvents, OneSetOfLinksTakesThePlaceOfAnother) {
  Story story;
  story.does(10, "start-partition", Value::List{"halves", "n1>n2"});
  story.does(20, "start-partition", Value::List{"leader", "n3>n2"}).does(30, "stop-partition");
  const auto faults = faults_of(story.history());
  ASSERT_EQ(faults.size(), 2U);
  EXPECT_EQ(faults[0].to, 21);
  EXPECT_EQ(faults[1].from, 20);
  EXPECT_EQ(faults[1].to, 31);
}

TEST(RunEvents, WhatMayHaveStruckIsAFault) {
  Story story;
  story.does(10, "change-members", Value::List{"remove", "n1"}, "unknown: no answer");
  History history = story.history();
  history.push_back({20, kNemesis, Symbol::of("kill"), OpType::invoke, {}, {}, "n2"});  // cut off
  const auto faults = faults_of(history);
  ASSERT_EQ(faults.size(), 2U);
  EXPECT_EQ(faults[0].what, "remove n1 (unknown: no answer)");
  EXPECT_EQ(faults[1].what, "n2 (unknown: no completion)");
  EXPECT_EQ(faults[1].to, kNever);
}

TEST(RunEvents, CuresAndMarks) {
  Story story;
  story.does(10, "kill", "n1").does(20, "start").does(30, "leader", "n2");
  story.does(35, "leader", Value::List{"n2", 4});
  story.does(40, "died", Value::List{"n1", "exit status 3"}).does(50, "healed");
  story.does(60, "finished", {}, "violation");
  const auto cures = cures_of(story.history());
  ASSERT_EQ(cures.size(), 2U);
  EXPECT_EQ(cures[0].what, "start");
  EXPECT_EQ(cures[0].at, 21);
  EXPECT_EQ(cures[1].what, "healed");
  std::vector<std::pair<std::string, std::string>> marks;
  for (const auto& mark : marks_of(story.history())) marks.emplace_back(mark.name, mark.what);
  EXPECT_THAT(marks, ElementsAre(Pair("leader", "n2"), Pair("leader", "n2, term 4"),
                                 Pair("died", "n1 exit status 3"), Pair("healed", ""),
                                 Pair("finished", "violation")));
  const auto leaders = leaders_of(story.history());
  ASSERT_EQ(leaders.size(), 2U);
  EXPECT_EQ(leaders[0].node, "n2");
  EXPECT_EQ(leaders[0].term, std::nullopt);
  EXPECT_EQ(leaders[0].until, leaders[1].at);
  EXPECT_EQ(leaders[1].node, "n2");
  EXPECT_EQ(leaders[1].term, 4U);
}

TEST(RunEvents, ALeaderThatIsEndedLeadsNoMore) {
  for (const char* end : {"kill", "restart", "died"}) {
    Story story;
    const Value who =
        std::string_view(end) == "died" ? Value(Value::List{"n2", "exit status 3"}) : "n1 n2";
    story.does(10, "leader", "n2").does(20, "kill", "n3").does(30, end, who);
    story.does(50, "leader", "n2");
    const auto leaders = leaders_of(story.history());
    ASSERT_EQ(leaders.size(), 2U) << end;
    EXPECT_EQ(leaders[0].until, 31) << end;
    EXPECT_EQ(leaders[1].until, kNever) << end;
  }
}

TEST(RunEvents, ALeaderThatWasReplacedDuringAFaultIsKnownToLeadOnlyUntilThatFault) {
  const Value cut = Value::List{"one", "n1>n2 n2>n1 n2>n3 n3>n2"};
  Story story;
  story.does(10, "leader", "n2").does(20, "start-partition", cut).does(30, "stop-partition");
  EXPECT_EQ(leaders_of(story.history()).at(0).until, kNever);
  EXPECT_EQ(leaders_of(Story(story).does(40, "leader", "n1").history()).at(0).until, 21)
      << "the successor may have won before the heal";
  story.does(5 * kSecond, "start-partition", cut).does(6 * kSecond, "leader", "n1");
  EXPECT_EQ(leaders_of(story.history()).at(0).until, 5 * kSecond + 1);
}

TEST(RunEvents, NoLeaderIsKnownDuringAComparisonThatDeposesLeaders) {
  for (const auto& [across, until] : {std::pair("nodes", kNever), std::pair("leaders", Time{20}),
                                      std::pair("restart", Time{20})}) {
    Story story;
    story.does(10, "leader", "n2").does(20, "compare-answers", across);
    EXPECT_EQ(leaders_of(story.history()).at(0).until, until) << across;
  }
}

TEST(RunEvents, ALeaderThatStandsStillLeadsAgainUnlessAnotherOneDid) {
  Story story;
  story.does(10, "leader", Value::List{"n2", 4})
      .does(20, "pause", "n2 n3")
      .does(30, "resume", "n2 n3");
  story.does(40, "pause", "n2").does(50, "leader", "n1").does(60, "resume", "n2");
  const auto leaders = leaders_of(story.history());
  ASSERT_EQ(leaders.size(), 3U);
  EXPECT_EQ(leaders[0].until, 21);
  EXPECT_EQ(leaders[1].at, 31);
  EXPECT_EQ(leaders[1].term, 4U);
  EXPECT_EQ(leaders[1].until, 41);
  EXPECT_EQ(leaders[2].node, "n1");
  EXPECT_EQ(leaders[2].until, kNever);
}

// Jepsen writes a nemesis's invocation as info, too.
TEST(RunEvents, ACureIsOneHoweverItIsRecorded) {
  const Symbol start = Symbol::of("start");
  const History history{{10, kNemesis, start, OpType::info, {}, {}, {}},
                        {20, kNemesis, start, OpType::info, {}, {}, {}}};
  const auto cures = cures_of(history);
  ASSERT_EQ(cures.size(), 1U);
  EXPECT_EQ(cures[0].at, 20);
  EXPECT_EQ(cures[0].position, 1U);
}

TEST(RunEvents, ClocksRunAheadWhileTheyAreFast) {
  Story story;
  story.does(kSecond - 1, "skew-clock", "n1=2000 n2=500").does(3 * kSecond - 1, "restore-clock");
  story.does(9 * kSecond - 1, "finished");
  const auto clocks = clocks_of(story.history());
  ASSERT_EQ(clocks.size(), 2U);
  EXPECT_EQ(clocks[0].node, "n1");
  EXPECT_THAT(clocks[0].points,
              ElementsAre(Pair(0, 0), Pair(kSecond, 0), Pair(3 * kSecond, 2 * kSecond),
                          Pair(9 * kSecond, 2 * kSecond)));
  EXPECT_EQ(clocks[1].points.back().second, -kSecond);
}

TEST(RunEvents, ClocksJump) {
  Story story;
  story.does(kSecond - 1, "skew-clock", "n1=+500ms")
      .does(2 * kSecond - 1, "skew-clock", "n1=-60ms");
  story.does(3 * kSecond - 1, "restore-clock", "n1=-440ms");
  const auto clocks = clocks_of(story.history());
  ASSERT_EQ(clocks.size(), 1U);
  std::vector<Duration> ahead;
  for (const auto& [time, offset] : clocks[0].points) ahead.push_back(offset / kMillisecond);
  EXPECT_THAT(ahead, ElementsAre(0, 0, 500, 500, 440, 440, 440, 0, 0));
}

}  // namespace
}  // namespace faultline
