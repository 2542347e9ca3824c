// Checkers of objects that every node copies: echoes, and sums that must be right in the end.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "checkers/echo.hpp"
#include "checkers/final_sum.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

TEST(Echo, MustRepeatWhatWasSent) {
  HistoryBuilder history;
  history.done(0, "echo", "a");
  EXPECT_EQ(checked(*make_echo(), history).verdict, Verdict::valid);
  history.invoke(1, "echo", "b").ok(1, "echo", "a");
  const Report report = checked(*make_echo(), history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason, R"("b" was sent, but "a" came back)");
  EXPECT_THAT(report.text, HasSubstr("line 4 "));
}

TEST(Echo, SaysNothingWithoutAnswers) {
  HistoryBuilder history;
  history.invoke(0, "echo", "a").info(0, "echo", "a");
  EXPECT_EQ(checked(*make_echo(), history).verdict, Verdict::unknown);
}

// Adds, all healed, and a read `settle` later.
Report check_sum(HistoryBuilder history, std::int64_t read) {
  history.at(kSecond).invoke(kNemesis, "healed").info(kNemesis, "healed");
  history.at(11 * kSecond).invoke(5, "read").ok(5, "read", read);
  return checked(*make_final_sum({.settle = 10 * kSecond}), history);
}

TEST(FinalSum, CountsWhatIsUnknownEitherWay) {
  HistoryBuilder history;
  history.done(0, "add", 3).done(1, "add", -1);
  history.invoke(2, "add", 10).info(2, "add", 10);
  history.invoke(3, "add", 100).fail(3, "add", 100);
  EXPECT_EQ(check_sum(history, 2).verdict, Verdict::valid);
  EXPECT_EQ(check_sum(history, 12).verdict, Verdict::valid);
  const Report report = check_sum(history, 3);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("process 5 read 3, but what was added comes to 2"));
  EXPECT_EQ(check_sum(history, 102).verdict, Verdict::invalid);
  EXPECT_THAT(report.facts, Contains(Pair("expected", Value(2))));
}

TEST(FinalSum, OldValuesAreFineUntilReplicasHadTheTime) {
  HistoryBuilder history;
  history.done(0, "add", 3).at(5 * kSecond).invoke(1, "read").ok(1, "read", 0);
  EXPECT_EQ(check_sum(history, 3).verdict, Verdict::valid);
  EXPECT_EQ(checked(*make_final_sum(), history).verdict, Verdict::unknown);
}

TEST(FinalSum, FindsAllSumsThatThereAre) {
  Rng rng(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<std::int64_t> amounts(rng.below(8));
    for (std::int64_t& amount : amounts) amount = rng.between(-5, 5);
    const std::int64_t base = rng.between(-5, 5);
    std::set<std::int64_t> sums;
    for (std::size_t chosen = 0; chosen < std::size_t{1} << amounts.size(); ++chosen) {
      std::int64_t sum = base;
      for (std::size_t i = 0; i < amounts.size(); ++i) {
        if ((chosen >> i & 1U) != 0) sum += amounts[i];
      }
      sums.insert(sum);
    }
    EXPECT_EQ(sums_of_any(base, amounts), std::vector(sums.begin(), sums.end()));
  }
}

}  // namespace
}  // namespace faultline
