#include "checkers/store/store.hpp"

#include <gtest/gtest.h>

#include <limits>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::store_test {
namespace {

Value list(Value::List items) {
  return Value(std::move(items));
}

Report check(const History& history) {
  return checked(*make_store(5 * kSecond), history);
}

// Two keys, 1 and 2, with the values 10 and 20.
HistoryBuilder with_two_keys() {
  HistoryBuilder history;
  history.at(0, kMillisecond).key(0);
  history.invoke(0, "put", Value(1, 10)).ok(0, "put", 2);
  history.invoke(0, "put", Value(2, 20)).ok(0, "put", 3);
  return history;
}

TEST(StoreChecker, AnswersOfOneOrderAreValid) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "dump").ok(1, "dump", list({2, 1, list({list({1, 10, 2})})}));
  history.invoke(1, "past", list({0, 9, 1}));
  history.ok(1, "past", list({2, 1, list({list({1, 10, 2})})}));
  history.invoke(1, "delete", 1).ok(1, "delete", Value(4, 1));
  history.invoke(2, "watch", 3);
  history.ok(2, "watch", list({3, 4, list({list({3, 2, 20, {}}), list({4, 1, {}, 10})})}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.reason;
}

TEST(StoreChecker, NothingWrittenIsUnknown) {
  HistoryBuilder history;
  history.key(0).invoke(1, "get", 1).ok(1, "get", list({1}));
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
}

TEST(StoreChecker, AWriteThatFailedMustNotBeSeen) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "txn", list({list({}), list({list({"put", 1, 11})}), list({})}));
  history.fail(1, "txn", {}, Symbol::of("compacted"));
  history.invoke(2, "get", 1).ok(2, "get", list({4, 11, 4}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason,
            "key 0: process 2 was told that key 1 got 11 at revision 4, though that had failed");
}

TEST(StoreChecker, AMemberWithOtherContentAtTheSameRevisionIsFound) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "dump").ok(1, "dump", list({3, 1, list({list({2, 20, 3})})}));
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
}

TEST(StoreChecker, AWatchMustNotSkipOrRepeatWhatItTells) {
  HistoryBuilder skips = with_two_keys();
  skips.invoke(1, "watch").ok(1, "watch", list({2, 3, list({list({3, 2, 20})})}));
  EXPECT_EQ(check(skips).reason,
            "key 0: process 1 was told of all changes from revision 2 to 3, but not that key 1 got "
            "10 at revision 2");
  HistoryBuilder repeats = with_two_keys();
  repeats.invoke(1, "watch").ok(1, "watch", list({3, 3, list({list({3, 2, 20})})}));
  repeats.invoke(1, "watch").ok(1, "watch", list({4, 4, list({list({2, 1, 10})})}));
  EXPECT_EQ(check(repeats).verdict, Verdict::invalid);
}

// A service that lives for 3 s is renewed after 2 s, and gone after `gone_after`.
Report lease_that_ends(Duration gone_after) {
  HistoryBuilder history = with_two_keys();
  history.at(kSecond).invoke(3, "register", list({7, 70, 3})).ok(3, "register", 4);
  history.at(3 * kSecond).invoke(3, "renew").ok(3, "renew");
  history.at(kSecond + gone_after);
  history.invoke(1, "range", list({0, 9, 0}));
  history.ok(1, "range", list({5, 2, list({list({1, 10, 2}), list({2, 20, 3})})}));
  return check(history);
}

TEST(StoreChecker, AKeyVanishesOnlyWhenItsLeaseMayHaveRunOut) {
  EXPECT_EQ(lease_that_ends(6 * kSecond).verdict, Verdict::valid);
  EXPECT_EQ(lease_that_ends(4 * kSecond).verdict, Verdict::invalid);
}

TEST(StoreChecker, MembersMustHaveCaughtUpInTheEnd) {
  const auto behind = [](Duration after) {
    HistoryBuilder history = with_two_keys();
    history.at(kSecond).key({}).invoke(kNemesis, "healed").info(kNemesis, "healed").key(0);
    history.at(kSecond + after).invoke(1, "dump");
    return check(history.ok(1, "dump", list({2, 1, list({list({1, 10, 2})})})));
  };
  EXPECT_EQ(behind(4 * kSecond).verdict, Verdict::valid);
  EXPECT_EQ(behind(6 * kSecond).verdict, Verdict::invalid);
}

TEST(StoreChecker, MembersWithOneRevisionHaveOneHash) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "hash").ok(1, "hash", list({3, 1, "a"}));
  history.invoke(2, "hash").ok(2, "hash", list({3, 2, "b"}));
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "another part of the past is gone";
  history.invoke(2, "hash").ok(2, "hash", list({3, 1, "b"}));
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
}

TEST(StoreChecker, WhatIsWrongFirstIsTold) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "get", 1).ok(1, "get", list({3}));
  history.invoke(2, "get", 2).ok(2, "get", list({3, 99, 3}));
  EXPECT_EQ(check(history).reason,
            "key 0: process 1 was told of nothing at key 1 at revision 3, where 10 had been since "
            "revision 2");
}

// Each deletion happened, but nobody was told; the revision grew before the next one was asked for.
// So there is one order alone that explains why all keys are gone.
TEST(StoreChecker, ManyLostDeletionsExplainWhatIsGone) {
  constexpr int kKeys = 8;
  HistoryBuilder history;
  history.at(0, kMillisecond).key(0);
  for (int key = 0; key < kKeys; ++key) {
    history.invoke(0, "put", Value(key, 10 + key)).ok(0, "put", key + 1);
  }
  for (int key = 0; key < kKeys; ++key) {
    history.invoke(10 + key, "delete", key).info(10 + key, "delete", key);
    history.invoke(1, "get", 99).ok(1, "get", list({kKeys + key + 1}));
  }
  history.invoke(1, "range", list({0, 9, 0})).ok(1, "range", list({2 * kKeys, 0, list({})}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.reason;
}

// Other keys of the same store may have any of the revisions between these.
TEST(StoreChecker, AKeyThatIsSeenLaterWasNotDeletedBefore) {
  HistoryBuilder history = with_two_keys();
  history.invoke(3, "delete", 1).info(3, "delete", 1);
  constexpr int kLast = 300;
  for (int revision = 6; revision <= kLast; revision += 3) {
    history.invoke(0, "put", Value(2, 100 + revision)).ok(0, "put", revision);
  }
  history.invoke(1, "get", 1).ok(1, "get", list({kLast}));
  history.invoke(2, "get", 1).ok(2, "get", list({kLast, 10, 2}));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_NE(report.reason.find("was told of nothing at key 1 at revision 300"), std::string::npos)
      << report.reason;
}

TEST(StoreChecker, AnAnswerWithoutARevisionMustNotBeOlderThanWhatWasKnown) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "get", 1).ok(1, "get", list({{}, 10, 2}));
  history.invoke(1, "get", 3).ok(1, "get", list({Value()}));
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).reason;
  history.invoke(0, "put", Value(1, 11)).ok(0, "put", 4);
  history.invoke(1, "get", 1).ok(1, "get", list({{}, 10, 2}));
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
}

TEST(StoreChecker, AWatchMayTellOnlyTheLastChangeOfAKeyInATransaction) {
  HistoryBuilder history = with_two_keys();
  const Value steps = list({list({"put", 1, 11}), list({"delete", 1})});
  history.invoke(0, "txn", list({list({}), steps, list({})}));
  history.ok(0, "txn", list({4, 1, list({{}, 1})}));
  history.invoke(1, "watch", 0).ok(1, "watch", list({4, 4, list({list({4, 1, {}})})}));
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).reason;
}

// With a judgement for each of them this would take a minute.
TEST(StoreChecker, ManyWrongAnswersCostLittleMoreThanOne) {
  constexpr int kAnswers = 4'000;
  HistoryBuilder history;
  history.key(0);
  for (int i = 1; i <= kAnswers; ++i) history.invoke(0, "put", Value(1, i)).ok(0, "put", i);
  for (int i = kAnswers; i > 0; --i) {
    history.invoke(1, "past", list({0, 9, 0})).ok(1, "past", list({i, 0, list({})}));
  }
  const Report report = check(history);
  EXPECT_NE(report.reason.find("at revision 4000, where 4000 had been"), std::string::npos)
      << report.reason;
}

TEST(StoreChecker, NumbersThatAreTooLargeAreUnknown) {
  constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
  HistoryBuilder lease = with_two_keys();
  lease.invoke(1, "register", list({7, 70, kMost / 2})).ok(1, "register", 4);
  EXPECT_EQ(check(lease).verdict, Verdict::unknown);
  HistoryBuilder watch = with_two_keys();
  watch.invoke(1, "watch").ok(1, "watch", list({-kMost - 1, 3, list({})}));
  EXPECT_EQ(check(watch).verdict, Verdict::unknown);
}

TEST(StoreChecker, AnAnswerOfAnotherShapeIsUnknown) {
  HistoryBuilder history = with_two_keys();
  history.invoke(1, "get", 1).ok(1, "get", "ten");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_NE(report.reason.find("is a get of \"ten\""), std::string::npos) << report.reason;
}

}  // namespace
}  // namespace faultline::store_test
