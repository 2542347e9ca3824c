#include "checkers/long_fork.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/transactions/verify.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive_sessions.hpp"
#include "tests/effort.hpp"

namespace faultline::long_fork_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check(const History& history) {
  return checked(*make_long_fork(), history);
}

Value writing(std::int64_t key) {
  return Value::List{Value::List{"w", key, 1}};
}

// What was seen of the keys 0, 1, ...: "10" saw the first.
Value reading(const std::string& seen, std::int64_t first = 0) {
  Value::List reads;
  for (std::size_t i = 0; i < seen.size(); ++i) {
    const std::int64_t key = first + static_cast<std::int64_t>(i);
    reads.emplace_back(Value::List{"r", key, seen[i] == '1' ? Value(1) : Value()});
  }
  return reads;
}

// The evidence is there, and holds.
void expect_proven(const History& history, const Report& report) {
  ASSERT_TRUE(report.evidence);
  ASSERT_FALSE(report.evidence->parts.empty());
  for (const Verification& part : transactions::verify_transactions(history, *report.evidence)) {
    EXPECT_EQ(part.proof, Proof::holds) << part.what;
  }
}

HistoryBuilder two_written() {
  return HistoryBuilder().done(0, "txn", writing(0)).done(1, "txn", writing(1));
}

TEST(LongFork, TwoReadsThatSeeTwoWritesInOppositeOrders) {
  HistoryBuilder history = two_written();
  history.done(2, "txn", reading("10")).done(3, "txn", reading("01"));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("process 2 saw the write of key 0 but not that of key 1, "
                                       "and process 3 that of key 1 but not that of key 0"));
  EXPECT_THAT(report.text, HasSubstr("line 2 "));
  EXPECT_THAT(report.text, HasSubstr("line 9 "));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(6))));
  expect_proven(history, report);
}

TEST(LongFork, ClientsMayAddRevisions) {
  const auto read = [](Value first, Value second) {
    return Value::List{Value::List{"r", 0, std::move(first), 17},
                       Value::List{"r", 1, std::move(second), Value()}};
  };
  HistoryBuilder history = two_written();
  history.done(2, "txn", read(1, Value())).done(3, "txn", read(Value(), 1));
  EXPECT_EQ(check(history).verdict, Verdict::invalid);
}

TEST(LongFork, StaleReadsThatAgreeAreFine) {
  HistoryBuilder history = two_written();
  history.done(2, "txn", reading("11")).done(3, "txn", reading("01"));
  history.done(2, "txn", reading("00")).done(3, "txn", reading("01"));
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(LongFork, GroupsAreIndependent) {
  HistoryBuilder history = two_written();
  history.done(0, "txn", writing(2)).done(0, "txn", writing(3));
  history.done(2, "txn", reading("10")).done(3, "txn", reading("01", 2));
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(LongFork, WritesOfUnknownOutcomeMayBeSeen) {
  HistoryBuilder history;
  history.invoke(0, "txn", writing(0)).info(0, "txn", writing(0)).done(1, "txn", writing(1));
  history.done(2, "txn", reading("01")).done(2, "txn", reading("11"));
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  EXPECT_EQ(check(history.done(3, "txn", reading("10"))).verdict, Verdict::invalid);
}

TEST(LongFork, NothingIsReadOutOfThinAir) {
  EXPECT_THAT(check(HistoryBuilder().done(0, "txn", reading("10"))).reason,
              HasSubstr("process 0 read 1 of key 0, which nobody wrote"));
  HistoryBuilder failed;
  failed.invoke(0, "txn", writing(0)).fail(0, "txn", writing(0)).done(1, "txn", reading("10"));
  EXPECT_THAT(check(failed).reason, HasSubstr("failed"));
  HistoryBuilder later;
  later.done(1, "txn", reading("10")).done(0, "txn", writing(0));
  EXPECT_THAT(check(later).reason, HasSubstr("only later"));
}

TEST(LongFork, WhatItCannotJudge) {
  EXPECT_THAT(check(two_written()).reason, HasSubstr("their order was not tested"));
  EXPECT_THAT(check(two_written().done(0, "txn", writing(1))).reason,
              HasSubstr("writes key 1 again"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "read")).reason, HasSubstr("is a read, expected txn"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "txn", 3)).reason, HasSubstr("op 1: is 3, expected"));
}

TEST(LongFork, AgreesWithTheDefinition) {
  Rng rng(35);
  int invalid = 0;
  int valid = 0;
  for (int i = 0; i < scaled(4000); ++i) {
    HistoryBuilder history;
    for (int key = 0; key < 4; ++key) history.done(0, "txn", writing(key));
    const int reads = 2 + static_cast<int>(rng.below(3));
    bool has_partial_read = false;
    for (int read = 0; read < reads; ++read) {
      std::string seen;
      for (int key = 0; key < 4; ++key) seen += rng.chance(1 + rng.below(4), 5) ? '1' : '0';
      history.done(1, "txn", reading(seen));
      has_partial_read = has_partial_read || (seen != "0000" && seen != "1111");
    }
    const Report report = check(history);
    ASSERT_EQ(report.verdict == Verdict::unknown, !has_partial_read) << i;
    if (report.verdict == Verdict::unknown) continue;
    const bool holds = naively_without_fork(history);
    (holds ? valid : invalid) += 1;
    ASSERT_EQ(report.verdict, holds ? Verdict::valid : Verdict::invalid) << i << report.text;
    if (!holds) expect_proven(history, report);
  }
  EXPECT_GT(invalid, scaled(400));
  EXPECT_GT(valid, scaled(400));
}

TEST(LongFork, JudgesWithoutEvidenceIfAClientAddsSomethingThatIsNoRevision) {
  HistoryBuilder history;
  history.done(0, "txn", Value::List{Value::List{"w", 0, 1, "note"}}).done(1, "txn", reading("10"));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid);
  EXPECT_FALSE(report.evidence);
}

}  // namespace
}  // namespace faultline::long_fork_test
