#include "harness/verdict/recovery.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

#include "harness/core/nemesis_op.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::recovery_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check(const History& history, const char* environment = "sim") {
  TestPlan plan;
  plan.environment = environment;
  plan.recovery_bound = 5 * kSecond;
  const CheckedRun run{plan, history};
  return check_recovery(run, Excuses(run));
}

HistoryBuilder healed_at(Time time) {
  HistoryBuilder history;
  history.invoke(0, "read").ok(0, "read");
  history.at(time - kSecond).invoke(kNemesis, "stop-partition");
  history.at(time).info(kNemesis, "stop-partition");
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  return history;
}

TEST(Recovery, IsUnknownWithoutTheMarkThatAllIsHealed) {
  HistoryBuilder history;
  history.at(kSecond).invoke(kNemesis, "kill").info(kNemesis, "kill");
  history.at(60 * kSecond).invoke(0, "read").at(90 * kSecond).info(0, "read");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, HasSubstr("before everything was healed"));
}

TEST(Recovery, IsTimedToTheFirstSuccessInvokedAfterTheLastHeal) {
  HistoryBuilder history;
  history.at(kSecond).invoke(0, "read");
  history.at(2 * kSecond).info(kNemesis, "start-partition").info(kNemesis, "start-partition");
  history.at(8 * kSecond).invoke(kNemesis, "stop-partition").info(kNemesis, "stop-partition");
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  history.at(9 * kSecond).ok(0, "read").invoke(1, "read").invoke(2, "read");
  history.at(10 * kSecond).fail(1, "read").invoke(1, "read");
  history.at(12 * kSecond).ok(2, "read");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid);
  EXPECT_THAT(report.facts, Contains(Pair("recovery_ms", Value(4000))));
}

TEST(Recovery, TooLateIsInvalidWithTheFigure) {
  const Report report =
      check(healed_at(10 * kSecond).invoke(0, "read").at(15 * kSecond + 1'500'000).ok(0, "read"));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("5001.500 ms"));
  EXPECT_THAT(report.facts, Contains(Pair("recovery_ms", Value(5001))));
}

TEST(Recovery, NothingSucceedingForLongerThanTheBoundIsInvalid) {
  const Report report = check(healed_at(kSecond).invoke(0, "read").at(7 * kSecond).info(0, "read"));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("no operation succeeded in the 6000.000 ms"));
}

TEST(Recovery, TheWaitAfterTheLastOperationIsNotCounted) {
  HistoryBuilder history = healed_at(kSecond);
  history.invoke(0, "read").at(7 * kSecond).info(0, "read");
  history.at(67 * kSecond).invoke(kNemesis, "finished").info(kNemesis, "finished");
  EXPECT_THAT(check(history).reason, HasSubstr("no operation succeeded in the 6000.000 ms"));
}

// Whoever is refused again and again is not served in between.
// All was well, then other nodes came to lead.
TEST(Recovery, WhoeverLeadsAfterTheHealMustServe) {
  const auto leads = [](HistoryBuilder& history, const char* node) -> HistoryBuilder& {
    return history.invoke(kNemesis, "hand-over", Value(node)).info(kNemesis, "hand-over", node);
  };
  HistoryBuilder history = healed_at(10 * kSecond);
  leads(history.done(0, "read"), "n2").invoke(0, "read").at(12 * kSecond).ok(0, "read");
  leads(history.at(20 * kSecond), "n3").invoke(0, "read").at(22 * kSecond).ok(0, "read");
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  leads(history.at(30 * kSecond), "n1").at(40 * kSecond);
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "nobody asked it";
  history.invoke(0, "read").at(46 * kSecond).info(0, "read");
  history.invoke(kNemesis, "finished").info(kNemesis, "finished");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("no operation succeeded in the 16000.000 ms after n1 came"));
}

TEST(Recovery, ManyShortRefusalsAreALongOne) {
  HistoryBuilder history = healed_at(kSecond);
  for (int i = 0; i < 70; ++i) {
    history.at((10 + i) * kSecond / 10, kMillisecond).invoke(0, "read").fail(0, "read");
  }
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
  EXPECT_EQ(check(history.done(0, "read")).verdict, Verdict::invalid);
}

// Who did not ask cannot know since when the cluster served.
TEST(Recovery, OnlyWhileItIsAskedCanTheClusterBeLate) {
  HistoryBuilder idle = healed_at(kSecond);
  idle.at(30 * kSecond).invoke(0, "read").at(31 * kSecond).ok(0, "read");
  const Report report = check(idle);
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, HasSubstr("served again only 30000.000 ms after the last heal"));
  EXPECT_THAT(report.reason, HasSubstr("operations were sent for only 1000.000 ms of that time"));
  HistoryBuilder seldom = healed_at(kSecond);
  for (int i = 1; i < 20; ++i) {
    seldom.at(2 * i * kSecond, kMillisecond).invoke(0, "read").fail(0, "read");
  }
  EXPECT_EQ(check(seldom).verdict, Verdict::unknown);
}

// On a starved machine the clients' own programs take long to start.
TEST(Recovery, AClientThatStartsAsksNobody) {
  const auto late = [](Process process, std::optional<Time> since) {
    return AskedMark{process, since.value_or(kNever)}.value();
  };
  HistoryBuilder history = healed_at(kSecond);
  history.invoke(0, "read").invoke(1, "read");
  history.at(14 * kSecond)
      .invoke(kNemesis, "asked", late(0, {}))
      .info(kNemesis, "asked", late(0, {}));
  history.info(0, "read").invoke(5, "read");
  HistoryBuilder slow_client(history);
  const Value soon = late(5, 31 * kSecond);
  slow_client.at(32 * kSecond).invoke(kNemesis, "asked", soon).info(kNemesis, "asked", soon);
  slow_client.ok(5, "read");
  const Value later = late(1, 33 * kSecond);
  slow_client.at(34 * kSecond).invoke(kNemesis, "asked", later).info(kNemesis, "asked", later);
  slow_client.ok(1, "read");
  EXPECT_EQ(check(slow_client).verdict, Verdict::unknown) << check(slow_client).reason;

  const Value early = late(5, 20 * kSecond);
  history.at(32 * kSecond).invoke(kNemesis, "asked", early).info(kNemesis, "asked", early);
  history.ok(5, "read");
  EXPECT_EQ(check(history).verdict, Verdict::invalid) << "it was asked for 12 s";
}

TEST(Recovery, OfABusyMachineOnlyTheTimeThatItGaveCounts) {
  HistoryBuilder history = healed_at(10 * kSecond);
  history.invoke(0, "read").at(24 * kSecond).ok(0, "read");
  EXPECT_EQ(check(HistoryBuilder(history).starved(10 * kSecond, 18 * kSecond, 8 * kSecond)).verdict,
            Verdict::invalid)
      << "the other 6 s are more than the bound";
  const Report report = check(history.starved(10 * kSecond, 20 * kSecond, 9 * kSecond));
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, HasSubstr("served again only 14000.000 ms after the last heal"));
  EXPECT_THAT(report.reason, HasSubstr("the machine was too busy"));
}

TEST(Recovery, AMarkThatSomebodyAskedAfterTheAnswerTakesNoTimeAway) {
  const Value damaged = AskedMark{0, 40 * kSecond}.value();
  HistoryBuilder history = healed_at(kSecond);
  history.invoke(0, "read").invoke(kNemesis, "asked", damaged).info(kNemesis, "asked", damaged);
  history.at(15 * kSecond).fail(0, "read");
  history.at(16 * kSecond).invoke(1, "read").at(25 * kSecond).fail(1, "read");
  history.at(45 * kSecond).invoke(2, "read").fail(2, "read");
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
}

TEST(Recovery, ABusyTimeInWhichNobodyAskedIsNoExcuse) {
  HistoryBuilder history = healed_at(kSecond);
  history.at(20 * kSecond).invoke(0, "read").at(32 * kSecond).fail(0, "read");
  history.at(32 * kSecond).done(0, "read");
  EXPECT_EQ(check(history.starved(2 * kSecond, 19 * kSecond, 15 * kSecond)).verdict,
            Verdict::invalid);
}

TEST(Recovery, WhatNeverSucceededMayBeTheClientsFault) {
  const Report report =
      check(healed_at(kSecond).invoke(0, "dequeue").at(7 * kSecond).fail(0, "dequeue"));
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, HasSubstr("no dequeue succeeded after the last heal"));
}

TEST(Recovery, WhoGetsAnswersThatItDoesNotUnderstandIsServed) {
  for (const char* error : {"malformed: expected an integer, but the answer is '{}'",
                            "said '{\"type\":\"ok\",\"value\":\"3\"}': expected an integer"}) {
    const Symbol answer = Symbol::of(error);
    const auto failing = [&](Time since) {
      HistoryBuilder history = healed_at(kSecond);
      history.at(kSecond, kMillisecond).invoke(0, "read").at(since).fail(0, "read", {}, answer);
      return check(history.invoke(0, "read").at(12 * kSecond).fail(0, "read", {}, answer));
    };
    EXPECT_EQ(failing(2 * kSecond).verdict, Verdict::unknown);
    EXPECT_THAT(failing(2 * kSecond).reason, HasSubstr(error));
    EXPECT_EQ(failing(11 * kSecond).verdict, Verdict::invalid) << "it came too late";
  }
}

TEST(Recovery, AReasonSpeaksOfNoHealIfThereWasNoFault) {
  HistoryBuilder history;
  history.done(0, "assign").invoke(0, "send").fail(0, "send", {}, kTimeout).done(0, "read");
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  EXPECT_EQ(check(history).reason,
            "no send ever succeeded (timeout), and no operation was invoked to see whether the "
            "cluster serves in the end");
  history.invoke(0, "read").at(9 * kSecond).fail(0, "read");
  EXPECT_THAT(check(history).reason, HasSubstr(" ms after the main phase; the bound is"));
}

TEST(Recovery, NobodyIsBlamedWhileTcpBacksOff) {
  HistoryBuilder history;
  history.done(0, "read").invoke(kNemesis, "start-partition").info(kNemesis, "start-partition");
  history.at(20 * kSecond).invoke(kNemesis, "stop-partition").info(kNemesis, "stop-partition");
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  history.invoke(0, "read").at(30 * kSecond).fail(0, "read");
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
  EXPECT_THAT(check(history, "local").reason, HasSubstr("TCP may send nothing until 40.0 s"));
  history.invoke(0, "read").at(45 * kSecond).fail(0, "read");
  EXPECT_EQ(check(history, "local").verdict, Verdict::invalid);
}

TEST(Recovery, AHistoryThatEndsTooEarlyIsUnknown) {
  EXPECT_EQ(check(healed_at(kSecond)).verdict, Verdict::unknown);
  EXPECT_EQ(check(healed_at(kSecond).at(3 * kSecond).invoke(0, "read")).verdict, Verdict::unknown);
}

TEST(Recovery, OperationsAfterTheFirstSuccessDoNotCountAsWaiting) {
  HistoryBuilder history = healed_at(kSecond);
  history.at(60 * kSecond, 10 * kMillisecond);
  for (int i = 0; i < 1000; ++i) history.done(0, "read");
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("operations were sent for only 10.000 ms"));
}

}  // namespace
}  // namespace faultline::recovery_test
