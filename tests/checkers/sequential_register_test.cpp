#include "checkers/sequential_register.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/linearizable.hpp"
#include "checkers/models/models.hpp"
#include "checkers/monotonic.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive_promises.hpp"
#include "tests/checkers/naive_sessions.hpp"
#include "tests/effort.hpp"

namespace faultline::sequential_register_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check(const History& history) {
  return checked(*make_sequential_register(), history);
}

TEST(SequentialRegister, ReadsMayBeStaleForEver) {
  HistoryBuilder history;
  history.done(0, "write", 1).done(1, "write", 2).done(2, "read", 1).done(2, "read", 2);
  history.done(3, "read").done(3, "read", 1).done(4, "read", 2).done(3, "read", 1);
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(SequentialRegister, AllAgreeOnTheOrderOfTheWrites) {
  HistoryBuilder history;
  history.key(5).done(0, "write", 1).done(1, "write", 2);
  history.done(2, "read", 1).done(2, "read", 2).done(3, "read", 2).done(3, "read", 1);
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("key 5: no order of the writes fits: process "));
  EXPECT_THAT(report.reason, HasSubstr("process 3 saw 2 before 1"));
  EXPECT_THAT(report.reason, HasSubstr("process 2 saw 1 before 2"));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(10))));
  EXPECT_EQ(checked(*make_monotonic(), history).verdict, Verdict::valid);
}

TEST(SequentialRegister, TheShortestOfTheCyclesIsTold) {
  HistoryBuilder history;
  for (int i = 1; i <= 6; ++i) history.done(i, "write", i);
  history.done(7, "read", 1).done(7, "read", 2).done(7, "read", 3).done(7, "read", 4);
  history.done(8, "read", 4).done(8, "read", 1);
  history.done(9, "read", 3).done(9, "read", 2).done(9, "read", 5).done(9, "read", 6);
  EXPECT_THAT(check(history).reason, HasSubstr("process 9 saw 3 before 2"));
  EXPECT_THAT(check(history).reason, Not(HasSubstr("process 8")));
}

TEST(SequentialRegister, NothingIsForgottenOrOutOfThinAir) {
  EXPECT_THAT(check(HistoryBuilder().done(0, "write", 1).done(0, "read")).reason,
              HasSubstr("process 0 read nil, though it had seen 1 before"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "read", 1)).reason, HasSubstr("nobody wrote"));
  EXPECT_THAT(
      check(HistoryBuilder().done(0, "write", 1).done(0, "write", 2).done(0, "read", Value(1, 2)))
          .reason,
      HasSubstr("2 values at once"));
}

TEST(SequentialRegister, WithoutAReadNothingIsKnown) {
  EXPECT_THAT(check(HistoryBuilder().done(0, "write", 1)).reason, HasSubstr("no read succeeded"));
}

TEST(SequentialRegister, AgreesWithTheDefinition) {
  const auto linearizable = make_linearizable(*find_model("register"), Value());
  Rng rng(36);
  int invalid = 0;
  const int histories = scaled(5000);
  for (int i = 0; i < histories; ++i) {
    const History history = random_reads_and_writes(5 + static_cast<int>(rng.below(6)), false, rng);
    const bool holds = naively_coherent(history);
    invalid += holds ? 0 : 1;
    const Report report = check(history);
    const Verdict expected = expected_verdict(holds, any_succeeded(history, "read"));
    ASSERT_EQ(report.verdict, expected) << i << report.text;
    if (holds) {
      ASSERT_EQ(checked(*make_monotonic(), history).verdict, expected) << i;
    } else {
      ASSERT_EQ(linearizable->check(history).verdict, Verdict::invalid) << i;
    }
  }
  EXPECT_GT(invalid, histories / 10);
  EXPECT_LT(invalid, histories * 9 / 10);
}

}  // namespace
}  // namespace faultline::sequential_register_test
