#include "checkers/stats.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::Pair;

TEST(Stats, CountsByOutcomeAndFunction) {
  const Report report = make_stats()->check(HistoryBuilder()
                                                .done(0, "read", 1)
                                                .done(1, "write", 2)
                                                .invoke(2, "write", 3)
                                                .info(2, "write", 3)
                                                .invoke(3, "write", 4)
                                                .invoke(4, "read")
                                                .fail(4, "read")
                                                .info(kNemesis, "kill"));
  EXPECT_EQ(report.verdict, Verdict::valid);
  for (const auto& [name, count] : std::vector<std::pair<std::string, int>>{{"ops", 5},
                                                                            {"ok", 2},
                                                                            {"fail", 1},
                                                                            {"info", 2},
                                                                            {"read.ok", 1},
                                                                            {"read.fail", 1},
                                                                            {"read.info", 0},
                                                                            {"write.ok", 1},
                                                                            {"write.fail", 0},
                                                                            {"write.info", 2}}) {
    EXPECT_THAT(report.facts, Contains(Pair(name, Value(count))));
  }
}

const Symbol kRefused = Symbol::of("refused");
const Symbol kStatus = Symbol::of("http-501");

TEST(Stats, NamesWhatNeverSucceededWithItsAnswer) {
  HistoryBuilder history;
  history.done(0, "read").done(0, "write", 3);
  for (int i = 0; i < 3; ++i) history.invoke(1, "cas").fail(1, "cas", {}, kRefused);
  history.invoke(1, "cas").info(1, "cas", {}, Symbol::of("unknown function cas"));
  const Report report = make_stats()->check(history);
  EXPECT_EQ(report.verdict, Verdict::valid);
  EXPECT_EQ(report.reason, "no cas succeeded (unknown function cas)");
}

// Whose reads find nothing, since nothing was ever written, is no system that was tested.
TEST(Stats, NothingChangedIsUnknownWithTheAnswers) {
  for (const auto& [update, untouched] :
       std::vector<std::pair<const char*, Value>>{{"write", {}},
                                                  {"add", 0},
                                                  {"add", Value::List{}},
                                                  {"transfer", Value::List{10, 10, 10}},
                                                  {"transfer", Value(10, 10)}}) {
    HistoryBuilder history;
    history.done(0, "read", untouched).invoke(1, update, 3).info(1, update, 3, kStatus);
    history.invoke(2, update, 4).fail(2, update, 4, kRefused);
    history.invoke(3, "cas", Value(1, 2)).fail(3, "cas", Value(1, 2), kMismatch);
    const Report report = make_stats()->check(history);
    EXPECT_EQ(report.verdict, Verdict::unknown) << update;
    EXPECT_EQ(report.reason, std::string("nothing was tested, as nothing was changed: no ") +
                                 update + " succeeded (http-501)");
  }
  const auto txn = [](const char* f, const Value& value) {
    return Value(Value::List{Value::List{f, 1, value}});
  };
  HistoryBuilder history;
  history.done(0, "txn", txn("r", {})).invoke(1, "txn", txn("w", 1)).info(1, "txn", txn("w", 1));
  EXPECT_EQ(make_stats()->check(history).reason,
            "nothing was tested, as nothing was changed: no txn that writes succeeded (timeout)");
  const Report told = make_stats({.requires_change = false})->check(history);
  EXPECT_EQ(told.verdict, Verdict::valid) << "of a recorded history it is only told";
  EXPECT_EQ(told.reason, "no txn that writes succeeded (timeout)");
}

// A client that takes the value from the wrong place sees only where nothing is.
TEST(Stats, ChangesThatNobodyCouldSeeAreUnknown) {
  const auto check = [](const char* change, const char* look, const Value& nothing, int failures,
                        const Value& found = {}) {
    HistoryBuilder history;
    history.done(0, look, nothing).done(0, change, 3);
    for (int i = 0; i < failures; ++i) {
      history.invoke(1, look).fail(1, look, {}, Symbol::of("malformed: expected an integer"));
    }
    if (!found.is_nothing()) history.done(0, look, found);
    return make_stats()->check(history);
  };
  for (const auto& [change, look, nothing] : {std::tuple("write", "read", Value()),
                                              {"add", "read", Value(Value::List{})},
                                              {"enqueue", "dequeue", Value(Value::List{})}}) {
    const Report report = check(change, look, nothing, 2);
    EXPECT_EQ(report.verdict, Verdict::unknown) << change;
    EXPECT_EQ(report.reason, "something was changed, but no " + std::string(look) +
                                 " returned anything (malformed: expected an integer)");
  }
  HistoryBuilder history;
  history.done(0, "write", 3).invoke(1, "read").fail(1, "read", {}, Symbol::of("malformed"));
  for (int i = 0; i < 3; ++i) history.invoke(1, "read").fail(1, "read", {}, Symbol::of("http-503"));
  EXPECT_EQ(make_stats()->check(history.done(0, "read")).reason,
            "something was changed, but no read returned anything (malformed)")
      << "a fault explains the others";
  EXPECT_EQ(check("write", "read", {}, 1).verdict, Verdict::valid) << "most reads succeeded";
  EXPECT_EQ(check("write", "read", {}, 9, 0).verdict, Verdict::unknown) << "0 was not written";
  EXPECT_EQ(make_stats()->check(history.done(0, "write", 0).done(0, "read", 0)).verdict,
            Verdict::valid);
  EXPECT_EQ(check("write", "read", {}, 9, 3).verdict, Verdict::valid) << "it was seen";
  EXPECT_EQ(make_stats()->check(HistoryBuilder().done(0, "acquire").done(0, "release")).verdict,
            Verdict::valid)
      << "there is nothing to read";
}

TEST(Stats, ACasThatNeverMatchesIsAnAnswer) {
  HistoryBuilder history;
  history.done(0, "read").invoke(1, "cas", Value(1, 2)).fail(1, "cas", Value(1, 2), kMismatch);
  const Report report = make_stats()->check(history);
  EXPECT_EQ(report.verdict, Verdict::valid);
  EXPECT_EQ(report.reason, "");
}

// A write of unknown outcome was tested, if somebody read it.
TEST(Stats, WhatWasReadWasChanged) {
  HistoryBuilder history;
  history.invoke(0, "write", 3).info(0, "write", 3).done(1, "read", 3);
  EXPECT_EQ(make_stats()->check(history).verdict, Verdict::valid);
  EXPECT_EQ(make_stats()->check(HistoryBuilder().done(1, "read")).verdict, Verdict::valid);
}

// However the marks were recorded, and whatever the terms.
TEST(Stats, CountsChangesOfTheLeader) {
  for (const bool with_invocations : {true, false}) {
    HistoryBuilder history;
    history.done(0, "read");
    for (const Value& leader :
         {Value("n1"), Value(Value::List{"n2", 3}), Value(Value::List{"n2", 5}), Value("n1")}) {
      with_invocations ? history.invoke(kNemesis, "leader", leader)
                       : history.info(kNemesis, "leader", leader);
      history.info(kNemesis, "leader", leader);
    }
    history.info(kNemesis, "died", "n1").info(kNemesis, "died", "n1");
    const Report report = make_stats()->check(history);
    EXPECT_THAT(report.facts, Contains(Pair("leader_changes", Value(2))));
    EXPECT_THAT(report.facts, Contains(Pair("deaths", Value(1))));
  }
}

TEST(Stats, SaysWhichErrorsThereWereAndHowOften) {
  HistoryBuilder history;
  history.done(0, "read");
  for (int i = 0; i < 3; ++i) history.invoke(0, "read").info(0, "read", {}, kTimeout);
  history.invoke(0, "read").fail(0, "read", {}, kRefused);
  history.invoke(0, "cas").fail(0, "cas", {}, kMismatch);
  EXPECT_THAT(make_stats()->check(history).facts,
              Contains(Pair("errors", Value(Value::List{Value::List{kTimeout.name(), 3},
                                                        Value::List{kRefused.name(), 1}}))));
  const Report clean = make_stats()->check(HistoryBuilder().done(0, "read"));
  EXPECT_THAT(clean.facts, Contains(Pair("errors", Value(Value::List{}))));
}

TEST(Stats, NothingOkIsUnknown) {
  const Report empty = make_stats()->check({});
  EXPECT_EQ(empty.verdict, Verdict::unknown);
  const Report report = make_stats()->check(
      HistoryBuilder().invoke(0, "read").fail(0, "read", {}, kRefused).info(kNemesis, "kill"));
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_EQ(report.reason, "nothing succeeded: none of 1 ops is ok (refused)");
}

TEST(Stats, CountsNoErrorOfAnOperationThatSucceeded) {
  HistoryBuilder history;
  history.invoke(0, "read").event(0, OpType::ok, "read", {}, kTimeout);
  EXPECT_THAT(make_stats()->check(history).facts, Contains(Pair("errors", Value(Value::List{}))));
}

TEST(Stats, CountsNoMarkThatWasCutOff) {
  HistoryBuilder history;
  history.invoke(kNemesis, "died", "n1").info(kNemesis, "died", "n1").done(0, "read");
  history.invoke(kNemesis, "died", "n2");
  EXPECT_THAT(make_stats()->check(history).facts, Contains(Pair("deaths", Value(1))));
}

}  // namespace
}  // namespace faultline
