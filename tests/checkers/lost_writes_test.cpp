// Every checker shows the acknowledged write that was lost, even if a read has seen its value.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "checkers/counter.hpp"
#include "checkers/eventual.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/log.hpp"
#include "checkers/models/models.hpp"
#include "checkers/monotonic.hpp"
#include "checkers/sequential_register.hpp"
#include "checkers/set.hpp"
#include "checkers/store/store.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::lost_writes_test {
namespace {

// In each scenario, process 7 does only the write that is lost.
Report expect_lost_write(const Checker& checker, const std::string& scenario) {
  SCOPED_TRACE(checker.name() + ": " + scenario);
  const History history = parse_scenario("at 1; " + scenario);
  Report report = checked(checker, history);
  EXPECT_EQ(report.verdict, Verdict::invalid) << report.reason;
  if (report.findings.empty()) return report;
  const auto is_write = [&](std::size_t event) { return history[event].process == 7; };
  EXPECT_TRUE(std::ranges::any_of(report.findings.front().events, is_write)) << report.text;
  EXPECT_THAT(report.text.substr(0, report.text.find("--- in detail")),
              testing::HasSubstr("process 7"));
  return report;
}

TEST(LostWrites, OfLinearizableRegisters) {
  const auto checker = make_linearizable(*find_model("cas-register"), Value());
  const Report report = expect_lost_write(*checker, "7 write 5; 1 read -> 5; 1 read -> nil");
  EXPECT_EQ(report.reason, "a read returned 5; a later read still returned nil");
  EXPECT_THAT(report.text, testing::HasSubstr("Process 7's write 5 was acknowledged at 1.001"));
  for (const char* scenario : {"0 write 4; 7 write 5; 1 read -> 5; 1 read -> 4",
                               "0 write 4; 7 cas [4 5]; 1 read -> 5; 1 read -> 4",
                               "0 write 5; 0 write 4; 7 write 5; 1 read -> 5; 1 read -> nil",
                               "7 write 5 ...; 1 read -> 5; 7 -> 5; 1 read -> nil",
                               "7 write 5; 1 read -> 5; 1 cas [5 6] fail mismatch",
                               "0 write 4; 7 write 5; 1 cas [4 6] fail mismatch; 1 read -> 4"}) {
    expect_lost_write(*checker, scenario);
  }
}

TEST(LostWrites, AreNotMistakenForAnOlderWriteOfTheSameValue) {
  expect_reports(*make_linearizable(*find_model("register"), Value()),
                 {{"0 write 5; 0 write 4; 2 write 5 info; 1 read -> 5; 1 read -> nil",
                   Verdict::invalid, "!was acknowledged"}});
}

TEST(LostWrites, OfWeakerRegisters) {
  for (const auto& checker : {make_monotonic(), make_sequential_register()}) {
    expect_lost_write(*checker, "7 write 5; 1 read -> 5; 1 read -> nil");
  }
  expect_lost_write(*make_sequential_register(),
                    "0 write 4; 7 write 5; 1 read -> 4; 1 read -> 5; 1 read -> 4");
  expect_lost_write(*make_eventual({}),
                    "7 write 5; nemesis healed; at 20; 1 read -> 5; 2 read -> nil");
}

TEST(LostWrites, OfSetsAndCounters) {
  expect_lost_write(*make_set(), "7 add 5; 1 read -> [5]; 1 read -> []");
  for (const auto& checker : {make_counter(), make_regular_counter()}) {
    expect_lost_write(*checker, "0 add 1; 7 add 5; 1 read -> 6; 1 read -> 1");
    expect_lost_write(*checker, "7 add -5; 0 add 1; 1 read -> -4; 1 read -> 1");
  }
}

TEST(LostWrites, AreNamedInCoresThatAreTooLongToBeDrawn) {
  expect_reports(*make_linearizable(*find_model("counter"), Value(0)),
                 {{"7 add 2; " + numbered(30, "0 add 3; ") + "1 read -> 90", Verdict::invalid,
                   "Line 2: Process 7's add 2 was acknowledged"}});
}

TEST(LostWrites, OfLogsAndStores) {
  expect_lost_write(*make_log(),
                    "key 0; 7 send 5 ...; key nil; 1 poll -> [[0 [[0 5]]]]; key 0; 7 -> [0 5]; "
                    "2 send 6 -> [0 6]");
  for (const char* later : {"1 get 1 -> [2 10 2]", "1 put [2 20] -> 1"}) {
    expect_lost_write(*make_store(kSecond),
                      std::string("key 0; 0 put [1 10] -> 2; 7 put [1 11] -> 3; ") + later);
  }
}

TEST(LostWrites, OfListsInTransactions) {
  const std::string scenario =
      "7 txn [[append 0 5]]; 1 txn [[r 0 nil]] -> [[r 0 [5]]]; 2 txn [[append 0 6]]; "
      "1 txn [[r 0 nil]] -> [[r 0 [6]]]";
  const auto checker = transactions::make_transactions(*transactions::find_level("read-committed"));
  const Report report = expect_lost_write(*checker, scenario);
  ASSERT_TRUE(report.evidence);
  const auto parts = transactions::verify_transactions(parse_scenario(scenario), *report.evidence);
  EXPECT_EQ(parts.at(0).proof, Proof::holds) << parts.at(0).what;
}

}  // namespace
}  // namespace faultline::lost_writes_test
