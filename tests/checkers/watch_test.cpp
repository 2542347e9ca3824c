#include "checkers/watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::watch_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

const Symbol kCompactedError = Symbol::of("compacted");

Report check(const History& history) {
  return checked(*make_watch(), history);
}

Value change(std::int64_t revision, std::int64_t key, std::int64_t value) {
  return Value::List{Value(revision), Value(key), Value(value)};
}

// What a watch tells of: values of key 0, each at the revision of its number.
Value told(const std::vector<std::int64_t>& values) {
  Value::List all;
  for (const std::int64_t value : values) all.push_back(change(value, 0, value));
  return Value(std::move(all));
}

HistoryBuilder& watch(HistoryBuilder& history, Process process, Value value) {
  return history.invoke(process, "watch").ok(process, "watch", std::move(value));
}

// Process 5 watches from the beginning; then 1, 2 and 3 are put.
HistoryBuilder three_changes() {
  HistoryBuilder history;
  watch(history.key(4), 5, told({}));
  for (const int value : {1, 2, 3}) history.done(0, "put", Value(0, value));
  return history;
}

TEST(WatchChecker, EveryChangeOnceInOrder) {
  HistoryBuilder history = three_changes();
  watch(history, 5, told({1, 2, 3}));
  watch(history, 6, told({2, 3}));
  watch(history, 7, {});
  watch(history.done(0, "put", Value(0, 4)), 5, told({4}));
  watch(watch(history, 6, told({4})), 7, told({4}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.text;
  EXPECT_THAT(report.facts, Contains(Pair("changes", Value(4))));
  EXPECT_THAT(report.facts, Contains(Pair("told", Value(8))));
  EXPECT_THAT(report.facts, Contains(Pair("watchers", Value(3))));
}

void expect_found(const History& history, const char* reason) {
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid) << reason;
  EXPECT_THAT(report.reason, HasSubstr(reason));
  EXPECT_THAT(report.text, HasSubstr("line "));
}

TEST(WatchChecker, WhatIsToldMustHaveBeenPut) {
  HistoryBuilder nobody = three_changes();
  expect_found(watch(nobody, 5, told({1, 2, 3, 9})),
               "key 4: process 5 was told of [0 9] at revision 9, which nobody put");
  HistoryBuilder failed = three_changes();
  failed.invoke(0, "put", Value(0, 4)).fail(0, "put", Value(0, 4));
  expect_found(watch(failed, 5, told({1, 2, 3, 4})), "though that put had failed");
  HistoryBuilder early = three_changes();
  watch(early, 5, told({1, 2, 3, 4}));
  expect_found(early.done(0, "put", Value(0, 4)), "before it was put");
}

TEST(WatchChecker, NothingTwiceOrOutOfOrder) {
  HistoryBuilder twice = three_changes();
  watch(twice, 5, told({1, 2}));
  expect_found(watch(twice, 5, told({2, 3})), "was told of [0 2] at revision 2 again");
  HistoryBuilder back = three_changes();
  expect_found(watch(back, 5, told({1, 3, 2})), "[0 2] at revision 2 after revision 3");
  HistoryBuilder applied_twice = three_changes();
  const Value list(Value::List{change(1, 0, 1), change(2, 0, 2), change(3, 0, 3), change(4, 0, 2)});
  expect_found(watch(applied_twice, 5, list), "but it was told at revision 2 before");
}

TEST(WatchChecker, WatchersAgree) {
  HistoryBuilder revisions = three_changes();
  watch(revisions, 5, told({1, 2, 3}));
  expect_found(watch(revisions, 6, Value::List{change(7, 0, 3)}),
               "process 6 was told of [0 3] at revision 7, but it was told at revision 3 before");
  HistoryBuilder values;
  values.key(4).invoke(0, "put", Value(0, 1)).invoke(1, "put", Value(0, 2));
  watch(values, 5, Value::List{change(1, 0, 1)});
  expect_found(watch(values, 6, Value::List{change(1, 0, 2)}),
               "but [0 1] was told at that revision");
}

TEST(WatchChecker, RevisionsAreInTheOrderOfThePuts) {
  HistoryBuilder history;
  watch(history, 5, told({}));
  history.done(0, "put", Value(0, 2)).done(1, "put", Value(0, 1));
  expect_found(watch(history, 5, told({1, 2})),
               "[0 2] (revision 2) comes after [0 1] (revision 1), though it had happened before");
}

TEST(WatchChecker, Gaps) {
  HistoryBuilder middle = three_changes();
  watch(middle, 6, told({1, 2, 3}));
  expect_found(watch(middle, 5, told({1, 3})),
               "process 5 was not told of [0 2] (revision 2), but of [0 3] (revision 3)");
  HistoryBuilder unseen = three_changes();
  expect_found(watch(unseen, 5, told({1, 3})),
               "process 5 was not told of [0 2], which had happened");
  HistoryBuilder last = three_changes();
  expect_found(watch(last, 5, told({1, 2})), "process 5 was not told of [0 3], which had happened");
  HistoryBuilder first = three_changes();
  expect_found(watch(first, 5, told({2, 3})),
               "process 5 was not told of [0 1], which had happened");
  HistoryBuilder all = three_changes();
  watch(watch(all, 6, told({1, 2, 3})), 5, {});
  expect_found(all, "process 5 was not told of [0 1] (revision 1), which had happened");
}

// It may come late, as long as it comes.
TEST(WatchChecker, OnlyTheLastWatchShowsWhatIsMissing) {
  HistoryBuilder history = three_changes();
  watch(watch(history, 5, told({1})), 5, told({2, 3}));
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).text;
}

TEST(WatchChecker, UnknownPutsMayHaveHappenedOrNot) {
  HistoryBuilder history = three_changes();
  history.invoke(1, "put", Value(0, 4)).info(1, "put", Value(0, 4));
  HistoryBuilder without = history;
  watch(without, 5, told({1, 2, 3}));
  EXPECT_EQ(check(without).verdict, Verdict::valid) << check(without).text;
  HistoryBuilder with = history;
  watch(watch(with, 6, told({4})), 5, told({1, 2, 3, 4}));
  EXPECT_EQ(check(with).verdict, Verdict::valid) << check(with).text;
  watch(watch(without, 6, told({4})), 5, {});
  expect_found(without, "process 5 was not told of [0 4] (revision 4), which had happened");
}

TEST(WatchChecker, AfterACompactionAWatcherBeginsAnew) {
  HistoryBuilder history = three_changes();
  history.invoke(5, "watch").fail(5, "watch", {}, kCompactedError);
  watch(history, 5, {});
  watch(history.done(0, "put", Value(0, 4)), 5, told({4}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.text;
  EXPECT_THAT(report.facts, Contains(Pair("compacted", Value(1))));
  HistoryBuilder silent = three_changes();
  silent.invoke(5, "watch").fail(5, "watch", {}, kTimeout);
  watch(silent.done(0, "put", Value(0, 4)), 5, told({4}));
  expect_found(silent, "process 5 was not told of [0 1]");
}

TEST(WatchChecker, WhatItCannotReadIsUnknown) {
  const History nothing = three_changes();
  EXPECT_EQ(check(nothing).verdict, Verdict::unknown);
  EXPECT_EQ(check(nothing).reason, "no watch reported a change");
  HistoryBuilder again = three_changes();
  EXPECT_THAT(check(again.done(0, "put", Value(0, 3))).reason, HasSubstr("puts [0 3] again"));
  HistoryBuilder shape = three_changes();
  EXPECT_THAT(check(watch(shape, 5, Value::List{Value(1)})).reason,
              HasSubstr("reports 1, expected [revision key value]"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "write", 3)).reason, HasSubstr("is a write"));
}

}  // namespace
}  // namespace faultline::watch_test
