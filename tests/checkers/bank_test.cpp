#include "checkers/bank.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

constexpr BankOptions kThreeAccounts{.accounts = 3, .balance = 10};

Report check_bank(const History& history) {
  return checked(*make_bank(kThreeAccounts), history);
}

Value three(int a, int b, int c) {
  return Value(Value::List{a, b, c});
}

TEST(Bank, MoneyIsMovedButStaysTheSame) {
  HistoryBuilder history;
  history.done(0, "read", three(10, 10, 10)).done(1, "transfer", three(0, 2, 4));
  history.done(0, "read", three(10, 10, 10)).done(2, "read", three(6, 10, 14));
  const Report report = check_bank(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << "an old snapshot is one, too: " << report.reason;
  EXPECT_THAT(report.facts, Contains(Pair("transfers", Value(1))));
}

TEST(Bank, AWrongTotalIsNamedWithTheOpsAroundIt) {
  HistoryBuilder history;
  history.done(1, "transfer", three(0, 1, 1)).done(0, "read", three(9, 11, 10));
  history.invoke(1, "transfer", three(0, 2, 4)).done(0, "read", three(5, 11, 10));
  history.ok(1, "transfer", three(0, 2, 4)).done(0, "read", three(5, 11, 14));
  const Report report = check_bank(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason, "process 0 read a total of 26; it is always 30");
  EXPECT_THAT(report.text, HasSubstr("line 4 ")) << "the last right read";
  EXPECT_THAT(report.text, HasSubstr("line 6 ")) << "the transfer under way";
  EXPECT_THAT(report.text, HasSubstr("line 8 ")) << "the wrong one";
  EXPECT_THAT(report.text, testing::Not(HasSubstr("line 2 "))) << "it was over before";
  EXPECT_THAT(report.facts, Contains(Pair("wrong_totals", Value(1))));
  EXPECT_THAT(report.facts, Contains(Pair("lowest", Value(26))));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(5))));
}

TEST(Bank, NoBalanceIsNegativeAndNoAccountMissing) {
  EXPECT_EQ(check_bank(HistoryBuilder().done(0, "read", three(-1, 21, 10))).reason,
            "process 0 read a balance of -1 in account 0");
  EXPECT_EQ(check_bank(HistoryBuilder().done(0, "read", Value(10, 20))).reason,
            "process 0 read the balances of 2 accounts; there are 3");
}

TEST(Bank, MayBeReadBeforeItsFirstClientHasOpenedIt) {
  const Value none(Value::List{});
  HistoryBuilder history;
  history.done(0, "read", none).invoke(0, "read").done(1, "read", three(10, 10, 10));
  history.ok(0, "read", none);
  EXPECT_EQ(check_bank(history).verdict, Verdict::valid);
  EXPECT_EQ(check_bank(HistoryBuilder(history).done(0, "read", none)).reason,
            "process 0 read the balances of 0 accounts; there are 3");
  EXPECT_EQ(check_bank(HistoryBuilder().done(0, "read", none)).verdict, Verdict::unknown);
}

TEST(Bank, IsUnknownWithoutReads) {
  HistoryBuilder history;
  history.done(1, "transfer", three(0, 1, 1)).invoke(0, "read").fail(0, "read");
  EXPECT_EQ(check_bank(history).reason, "no read returned balances");
  EXPECT_THAT(check_bank(HistoryBuilder().done(0, "read", "x")).reason, HasSubstr("expected"));
}

}  // namespace
}  // namespace faultline
