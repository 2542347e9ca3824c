// The steps of shrinking, one by one: which candidates each of them tries, and what it keeps.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/search/shrink/shrink.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"
#include "harness/search/shrink/shrink_list.hpp"

namespace faultline::shrink_steps_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;
using Fails = std::function<bool(const ScheduledTest&)>;

Op op_at(Time time, Process process, const char* f, Value value = {}, Value key = {}) {
  Op op = invocation(Symbol::of(f), std::move(value), std::move(key));
  op.time = time;
  op.process = process;
  return op;
}

// One node and one thread, which writes 0, 1, 2, ... to key 0 at these times.
ScheduledTest writes_at(const std::vector<Time>& times) {
  ScheduledTest test;
  test.plan.nodes = test.plan.concurrency = 1;
  std::vector<Op> ops;
  for (const Time time : times) ops.push_back(op_at(time, 0, "write", std::ssize(ops), 0));
  return with_ops(test, std::move(ops));
}

std::vector<Time> every(Duration interval, int count) {
  std::vector<Time> times;
  for (int i = 0; i < count; ++i) times.push_back(i * interval);
  return times;
}

bool writes(const ScheduledTest& test, int value) {
  return std::ranges::count(ops_of(test), Value(value), &Op::value) > 0;
}

// Shrinks a test, and counts the candidates of each step.
struct Shrinking {
  Shrinking(const ScheduledTest& test, const Fails& fails) {
    ShrinkHooks hooks;
    hooks.progress = [&](std::string_view step, const ScheduledTest&) {
      ++tried[std::string(step)];
    };
    hooks.fails = [&](const ScheduledTest& candidate, Effort) {
      return fails(candidate) ? std::optional(Failing{candidate.plan}) : std::nullopt;
    };
    const Shrunk shrunk = shrink(test, hooks);
    EXPECT_TRUE(shrunk.minimal);
    result = shrunk.test;
  }

  std::map<std::string, int> tried;
  ScheduledTest result;
};

const Fails kNever = [](const ScheduledTest&) { return false; };

// Each candidate costs a run. There are two rounds: with the test's own seed, and with others.
TEST(ShrinkSteps, NoStepTriesWhatCannotChangeTheTest) {
  EXPECT_THAT(Shrinking(writes_at({0}), kNever).tried, ElementsAre(Pair("drop ops", 2 * 2)));
}

Op strike_at(const char* point, const char* node, int count) {
  return op_at(0, kNemesis, "strike", Value::List{"eio", point, node, count, 0, point});
}

TEST(ShrinkSteps, AStrikeNoLongerWaitsForWritesThatAreNotNeeded) {
  ScheduledTest test = writes_at(every(kSecond, 9));
  test.schedule.main.ops.insert(test.schedule.main.ops.begin(), strike_at("sync log", "n1", 9));
  const Shrinking shrinking(test, [](const ScheduledTest& candidate) {
    const std::vector<Op> ops = ops_of(candidate);
    return !ops.empty() && ops[0].is_nemesis() &&
           std::ssize(ops) > ops[0].value.list()[3].integer();
  });
  EXPECT_EQ(extent_of(shrinking.result).ops, 1U);
}

TEST(ShrinkSteps, AFinalPhaseThatIsNotNeededIsDropped) {
  ScheduledTest test = writes_at({0});
  test.schedule.last = ScheduledPhase{{op_at(kSecond, 0, "read", {}, 0)}, kSecond};
  Shrinking shrinking(test, [](const auto& candidate) { return writes(candidate, 0); });
  EXPECT_FALSE(shrinking.result.schedule.last);
  EXPECT_EQ(shrinking.tried["drop ops of the final phase"], 0);
}

// Its operations happen at times of the whole run, which must therefore stay as they are.
TEST(ShrinkSteps, AFinalPhaseThatIsNeededGetsFewerOpsAndKeepsAllTimes) {
  ScheduledTest test = writes_at(every(kSecond + 7, 60));
  test.schedule.last = ScheduledPhase{
      {op_at(70 * kSecond, 0, "write", 70, 0), op_at(71 * kSecond, 0, "write", 71, 0)},
      71 * kSecond};
  Shrinking shrinking(test, [](const auto& some) { return writes(some, 30) && writes(some, 70); });
  EXPECT_THAT(ops_of(shrinking.result),
              ElementsAre(test.schedule.main.ops[30], test.schedule.last->ops[0]));
  EXPECT_EQ(shrinking.result.schedule.main.ops.at(0).time, 30 * (kSecond + 7));
  EXPECT_EQ(shrinking.result.schedule.last.value().end, 70 * kSecond);
  for (const char* step : {"cut its end", "cut its beginning", "close gaps", "round times"}) {
    EXPECT_EQ(shrinking.tried[step], 0) << step;
  }
}

TEST(ShrinkSteps, TheBeginningOfALongTestIsCutOnce) {
  const Fails needs_the_last = [](const ScheduledTest& test) { return writes(test, 199); };
  EXPECT_EQ(Shrinking(writes_at(every(kSecond, 200)), needs_the_last).tried["cut its beginning"],
            1);
  EXPECT_EQ(Shrinking(writes_at(every(0, 200)), needs_the_last).tried["cut its beginning"], 0)
      << "all its operations begin at once";
}

TEST(ShrinkSteps, KeysAreDroppedAndTheRestAreNumberedFromZero) {
  ScheduledTest test = writes_at({0, 0, 0});
  for (Op& op : test.schedule.main.ops) op.key = 10 + op.value.integer();
  const Fails fails = [](const auto& some) { return writes(some, 0) && writes(some, 2); };
  EXPECT_THAT(keys_of(Shrinking(test, fails).result), ElementsAre(Value(0), Value(1)));
  test.schedule.main.ops[2].key = "name";
  EXPECT_THAT(keys_of(Shrinking(test, fails).result),
              testing::UnorderedElementsAre(Value(10), Value("name")));
}

TEST(ShrinkSteps, TimesAreRoundedAsCoarselyAsTheFailureAllows) {
  const Fails needs_time = [](const ScheduledTest& test) {
    return writes(test, 0) && test.schedule.main.ops[0].time >= 230 * kMillisecond;
  };
  const Shrinking shrinking(writes_at({234'567'890}), needs_time);
  EXPECT_EQ(shrinking.result.schedule.main.ops.at(0).time, 230 * kMillisecond);
}

TEST(ShrinkSteps, AGapThatIsNotNeededIsClosedAtTheFirstTry) {
  Shrinking shrinking(writes_at({8 * kSecond}), [](const auto& test) { return writes(test, 0); });
  EXPECT_EQ(shrinking.result.schedule.main.ops.at(0).time, 0);
  EXPECT_EQ(shrinking.tried["close gaps"], 1);
}

TEST(ShrinkSteps, ThreadsAreMergedAndUnusedOnesGo) {
  ScheduledTest test = writes_at({0, 0, 0});
  test.plan.concurrency = 40;
  for (Op& op : test.schedule.main.ops) op.process = static_cast<Process>(7 * op.value.integer());
  Shrinking shrinking(test, [](const auto& some) { return ops_of(some).size() == 3; });
  EXPECT_EQ(shrinking.result.plan.concurrency, 1);
  EXPECT_EQ(shrinking.tried["fewer processes"], 3) << "all unused ones at once, then two merges";
}

TEST(ShrinkSteps, AThreadThatMustStayAloneIsTriedWithEachOtherOnceARound) {
  ScheduledTest test = writes_at({0, 0, 0, 0});
  test.plan.concurrency = 4;
  for (Op& op : test.schedule.main.ops) op.process = static_cast<Process>(op.value.integer());
  Shrinking shrinking(test, [](const ScheduledTest& some) {
    const std::vector<Op> ops = ops_of(some);
    return ops.size() == 4 && std::ranges::count(ops, ops[3].process, &Op::process) == 1;
  });
  EXPECT_EQ(shrinking.result.plan.concurrency, 2);
  EXPECT_EQ(shrinking.tried["fewer processes"], (3 + 2) + 1 + 1) << "in three rounds";
}

TEST(ShrinkSteps, UnusedThreadsGoAtOnceEvenIfNodesMustKeepTheirNames) {
  ScheduledTest test = writes_at({});
  test.plan.nodes = 3;
  test.plan.concurrency = 40;
  test = with_ops(test, {op_at(0, 2, "write", 0, 0), op_at(0, kNemesis, "kill", "n3")});
  Shrinking shrinking(test, [](const ScheduledTest& some) {
    return ops_of(some).size() == 2 && ops_of(some)[1].value == Value("n3");
  });
  EXPECT_EQ(shrinking.result.plan.concurrency, 1);
  EXPECT_EQ(shrinking.tried["fewer processes"], 2);
}

TEST(ShrinkSteps, NodesThatFaultsNameMostAreKept) {
  ScheduledTest test = writes_at({});
  test.plan.nodes = 5;
  test = with_ops(test, {op_at(0, kNemesis, "kill", "n4")});
  Shrinking shrinking(test, [](const auto& some) { return ops_of(some).size() == 1; });
  EXPECT_EQ(shrinking.result.plan.nodes, 1);
  EXPECT_THAT(nodes_named(shrinking.result.schedule.main.ops.at(0)), ElementsAre(0));
  EXPECT_EQ(shrinking.tried["fewer nodes"], 1);
}

TEST(ShrinkCandidates, LeaveFaultsWithoutKeyOrThreadAndClientsWithoutNodes) {
  ScheduledTest test = writes_at({});
  test.plan.nodes = test.plan.concurrency = 3;
  test = with_ops(test, {op_at(0, 2, "write", "n3", 5), op_at(1, kNemesis, "kill", "n2")});
  EXPECT_THAT(keys_of(test), ElementsAre(Value(5)));
  EXPECT_THAT(threads_of(test), ElementsAre(2));
  EXPECT_THAT(nodes_by_use(test), ElementsAre(1, 0, 2));
  EXPECT_THAT(ops_of(with_nodes(test, {0})), ElementsAre(test.schedule.main.ops[0]));
  EXPECT_EQ(test.schedule.main.end, 1);
}

TEST(ShrinkCandidates, NumberingByHomeNamesNoNodeThatIsNotThere) {
  ScheduledTest test = writes_at({});
  test.plan.nodes = test.plan.concurrency = 3;
  test = with_ops(test, {op_at(0, 1, "read"), op_at(1, kNemesis, "kill", "n1 n3")});
  EXPECT_THAT(nodes_named(ops_of(numbered_by_home(test)).at(1)), ElementsAre(1, 2));
}

TEST(DdminSteps, TryNothingThenHalvesThenQuartersAndTheLaterOnesFirst) {
  std::vector<Positions> tried;
  const auto fails = [&](const Positions& kept) {
    tried.push_back(kept);
    return std::ranges::count(kept, 1U) > 0;
  };
  EXPECT_THAT(ddmin(4, fails, [] { return false; }), ElementsAre(1));
  EXPECT_THAT(tried, ElementsAre(IsEmpty(), ElementsAre(2, 3), ElementsAre(0, 1), ElementsAre(1),
                                 IsEmpty()));
}

}  // namespace
}  // namespace faultline::shrink_steps_test
