#include "harness/core/point.hpp"
#include "harness/core/faults/fault_periods.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/point_table.hpp"
#include "harness/core/rng.hpp"

namespace faultline {
namespace {

constexpr PointFault kKillBefore{Effect::kill, false};

TEST(Point, PatternsMatchWholeWordsAndThePhase) {
  EXPECT_TRUE(matches_point("sync", "sync log after write"));
  EXPECT_TRUE(matches_point("sync log", "sync log after write"));
  EXPECT_FALSE(matches_point("sync log", "sync log.new after write"));
  EXPECT_FALSE(matches_point("sync log", "sync log first starting"));
  EXPECT_TRUE(matches_point("sync log starting", "sync log first starting"));
  EXPECT_FALSE(matches_point("sync log starting", "sync log first"));
  EXPECT_TRUE(matches_point("sync starting", "sync log first starting"));
  EXPECT_TRUE(matches_point("#" + point_id("send client"), "send client"));
  EXPECT_FALSE(matches_point("#" + point_id("send client"), "accept client"));
}

TEST(Point, AStrikeIsSaidInWords) {
  Strike strike{kKillBefore, "rename snapshot.new after sync", "n2", 1, 0, "truncate log first"};
  EXPECT_EQ(strike.sentence(),
            "n2 was killed after it truncated `log`, before it renamed `snapshot.new`");
  strike.fault = {Effect::enospc};
  EXPECT_EQ(strike.sentence(), "n2 found its disk full (ENOSPC) when it renamed `snapshot.new`");
}

TEST(Point, AStrikeShowsNoFramesOfPythonsInterpreter) {
  Strike strike{{Effect::enospc}, "rename log", "n2"};
  strike.stack = "`save` (server.c:4)";
  EXPECT_THAT(strike.sentence(), testing::HasSubstr("`save`"));
  strike.stack = "`os_rename` (posixmodule.c.h:1602), called from `call` (methodobject.c:443)";
  EXPECT_EQ(strike.sentence(), "n2 found its disk full (ENOSPC) when it renamed `log`");
}

TEST(Point, AStrikeThatCannotHappenIsRefused) {
  EXPECT_TRUE(Strike::parse(Value::List{"eio", "sync log"}));
  EXPECT_THAT(Strike::parse(Value::List{"eio", "send node"}).error().message,
              testing::HasSubstr("eio cannot strike at send"));
  EXPECT_THAT(Strike::parse(Value::List{"kill", "sync log"}).error().message,
              testing::HasSubstr("there is no fault 'kill'"));
  EXPECT_THAT(Strike::parse(Value::List{"eio", "fsync log"}).error().message,
              testing::HasSubstr("'fsync log' is not a point"));
  EXPECT_THAT(Strike::parse(Value::List{"eio", "sync log", "n1", 0}).error().message,
              testing::HasSubstr("the count must be at least 1"));
  EXPECT_THAT(Strike::parse(Value::List{"delay", "sync log", "n1", 1, 60'001}).error().message,
              testing::HasSubstr("a delay has 0 to 60000"));
}

TEST(Point, WhateverIsReadIsWrittenAndReadAgain) {
  const std::vector<Value> parts{"eio",     "delay",  "kill-after", "sync", "send node",
                                 "#00beef", "",       " ",          "n1",   "\xff\x1b",
                                 Value(-1), Value(2), Value()};
  Rng rng(1);
  int accepted = 0;
  for (int i = 0; i < 50'000; ++i) {
    Value::List list(rng.below(8));
    for (Value& part : list) part = rng.pick(parts);
    const Result<Strike> strike = Strike::parse(list);
    if (!strike) continue;
    ++accepted;
    ASSERT_EQ(Strike::parse(strike->value())->value(), strike->value());
    ASSERT_EQ(strike->sentence().find('\x1b'), std::string::npos);
  }
  EXPECT_GT(accepted, 100);
}

TEST(Point, AFaultBeginsWhenItsTrapSnaps) {
  const auto event = [](Time time, OpType type, Symbol f, Value value) {
    Op op = invocation(f, std::move(value));
    op.time = time;
    op.type = type;
    op.process = kNemesis;
    return op;
  };
  const Value cut = Strike{{Effect::isolate, true}, "send node", "n2"}.value();
  const Value kill = Strike{kKillBefore, "send node", "n3"}.value();
  const History history{
      event(1, OpType::invoke, kStrike, {}),    event(5, OpType::info, kStrike, cut),
      event(5, OpType::invoke, kStrike, {}),    event(7, OpType::info, kStrike, kill),
      event(9, OpType::invoke, kRecover, "n2"), event(9, OpType::info, kRecover, "n2")};
  const std::vector<FaultPeriod> periods = fault_periods(history);
  ASSERT_EQ(periods.size(), 2U);
  EXPECT_EQ(std::pair(periods[0].from, periods[0].to), std::pair(Time{5}, Time{9}));
  EXPECT_EQ(std::pair(periods[1].from, periods[1].to), std::pair(Time{7}, kNever));
  EXPECT_TRUE(periods[0].kind->has(FaultKind::drops_packets));
  EXPECT_FALSE(periods[1].kind->has(FaultKind::drops_packets));
}

TEST(FaultPeriods, AHandoverEndsByItselfButARemovalDoesNot) {
  const auto end_of = [](const char* change) {
    Op asked = invocation(Symbol::of("change-members"), Value::List{change, "n2"});
    asked.process = kNemesis;
    Op done = completion(asked, OpType::info);
    done.time = 5;
    return fault_periods({asked, done}).at(0).to;
  };
  EXPECT_EQ(end_of("lead"), 5);
  EXPECT_EQ(end_of("remove"), kNever);
}

TEST(PointTable, ABurstCountsOnce) {
  PointTable table;
  for (Time now = 0; now < 100; ++now) table.reach(static_cast<NodeId>(now % 2), "write a", now);
  table.reach(0, "write a", kSecond);
  EXPECT_EQ(table.counts().at(0).times, 101U);
  EXPECT_EQ(table.counts().at(0).slots, 2U);
}

TEST(PointTable, ATrapSnapsOnceAndSaysHowToHitTheSamePoint) {
  PointTable table;
  table.set_trap({.nodes = {1}, .snares = {{"write", kKillBefore}}, .count = 3});
  EXPECT_FALSE(table.reach(1, "write a", 1));
  EXPECT_FALSE(table.reach(0, "write a", 2));
  EXPECT_FALSE(table.reach(1, "write b", 3));
  const std::optional<Strike> strike = table.reach(1, "write a", 4);
  ASSERT_TRUE(strike);
  EXPECT_EQ(strike->value(), Value(Value::List{"kill-before", "write a", "n2", 2, 0, "write b"}));
  EXPECT_FALSE(table.reach(1, "write a", 5));
}

TEST(PointTable, ATrapCanWaitForWhatIsNew) {
  PointTable table;
  table.reach(0, "rename a", 0);
  table.set_trap({.nodes = {0}, .snares = {{"rename", kKillBefore, true}}});
  EXPECT_FALSE(table.reach(0, "rename a", 1));
  EXPECT_TRUE(table.reach(0, "rename b", 2));
}

TEST(PointTable, AFaultCanFollowTheFirstMessageOfANewLeader) {
  PointTable table;
  table.reach(0, "send node append", 0);
  table.set_trap({.nodes = {0, 1},
                  .snares = {{"send node append", kKillBefore}},
                  .quiet = kSecond,
                  .later = 2});
  EXPECT_FALSE(table.reach(0, "send node append", 1));
  EXPECT_FALSE(table.reach(1, "send node append", 2));
  EXPECT_FALSE(table.reach(1, "send client", 3));
  EXPECT_FALSE(table.reach(0, "send node other", 4));
  EXPECT_FALSE(table.reach(1, "send node other", 5));
  EXPECT_TRUE(table.reach(1, "send node other", 6));
}

TEST(PointTable, AStrikeCountsAllVisitsThatHaveItsName) {
  PointTable table;
  table.set_trap({.nodes = {0}, .snares = {{"send node size 64", kKillBefore}}, .count = 2});
  EXPECT_FALSE(table.reach(0, "send node vote", 1, nullptr, "send node size 64"));
  EXPECT_EQ(table.reach(0, "send node size 64", 2).value().count, 2);
}

TEST(PointTable, ItsSizeHasALimit) {
  PointTable table;
  for (std::size_t i = 0; i < 3 * PointTable::kMaxPoints; ++i) {
    table.reach(0, "create " + std::to_string(i), 0);
  }
  EXPECT_EQ(table.counts().size(), PointTable::kMaxPoints + 1);
}

}  // namespace
}  // namespace faultline
