#include "workloads/commands.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::commands_test {
namespace {

Report judged(const History& history) {
  return checked(*make_commands_workload({.name = "commands"}, Rng(1))->checker(), history);
}

TEST(CommandsChecker, TheFindingNamesTheCommandThatFailed) {
  HistoryBuilder history;
  history.at(kSecond, kMillisecond).invoke(0, "anytime_sum").done(1, "parallel_driver_buy", 0);
  const Report report = judged(history.fail(0, "anytime_sum", 1, Symbol::of("exited with 1")));
  ASSERT_EQ(report.findings.size(), 1U);
  EXPECT_EQ(report.findings[0].kind, "command-failed");
  EXPECT_EQ(report.findings[0].identity, "anytime_sum");
  EXPECT_THAT(report.findings[0].events, testing::ElementsAre(0, 3));
}

TEST(CommandsChecker, WithoutACommandTooLittleWasTested) {
  EXPECT_EQ(judged({}).doubts.at(0).kind, DoubtKind::too_little_tested);
}

}  // namespace
}  // namespace faultline::commands_test
