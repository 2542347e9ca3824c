// Checkers and lists of operations that are programs of the user's.
#include "targets/engine/folder/program_checker.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/errors.hpp"

namespace faultline::program_checker_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// "buy 2" by process 3, which was answered, and one by process 4, which never was.
History two_purchases() {
  Op buy = invocation(Symbol::of("buy"), 2);
  buy.process = 3;
  buy.time = kSecond;
  Op open = buy;
  open.process = 4;
  Op done = completion(buy, OpType::ok);
  done.time = 2 * kSecond;
  return {buy, open, done};
}

Report judged_by(const std::string& script) {
  return make_program_checker("shop", {"sh", "-c", script, "check"})->check(two_purchases());
}

TEST(ProgramChecker, ReadsTheOperationsAndTheirEnds) {
  const Report report = judged_by(R"(cat "$1"; echo '{"valid": false, "reason": "as it is"}')");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason, "as it is");
  const std::string all =
      R"({"index":0,"process":3,"f":"buy","value":2,"type":"ok","result":2,"start":1.0,"end":2.0})"
      "\n"
      R"({"index":1,"process":4,"f":"buy","value":2,"type":"info","start":1.0,"end":null})"
      "\n";
  const std::string script = "[ \"$(cat \"$1\")\" = '" + all.substr(0, all.size() - 1) +
                             R"(' ] && echo '{"valid": true}')";
  EXPECT_EQ(judged_by(script).verdict, Verdict::valid) << judged_by(script).reason;
}

TEST(ProgramChecker, TheReportShowsTheOperationsThatItNames) {
  const Report report = judged_by(R"(echo '{"valid": false, "operations": [0, 99]}')");
  EXPECT_THAT(report.text, HasSubstr("buy"));
  ASSERT_FALSE(report.facts.empty());
  EXPECT_EQ(report.facts.front().second, Value(2)) << "where the first one ended";
}

TEST(ProgramChecker, ItsFindingHasTheNameAndTheOperationsThatItPrints) {
  const Report report = judged_by(
      R"(echo '{"valid": false, "reason": "why", "name": "oversold", "operations": [0]}')");
  const Finding expected{"check-failed", "why", "oversold", {0, 2}, {}, 2 * kSecond};
  EXPECT_THAT(report.findings, ElementsAre(expected));
  EXPECT_TRUE(judged_by(R"(echo '{"valid": true, "operations": [0]}')").findings.empty());
}

TEST(ProgramChecker, WhateverElseItDoesIsUnknownWithTheReason) {
  const auto reason = [](const std::string& script) {
    const Report report = judged_by(script);
    EXPECT_EQ(report.verdict, Verdict::unknown) << script;
    EXPECT_EQ(report.doubts.size(), 1U) << script;
    return report.reason;
  };
  EXPECT_THAT(reason("echo no such file >&2; exit 3"), HasSubstr("status 3: no such file"));
  EXPECT_THAT(reason("echo fine"), HasSubstr("printed 'fine'"));
  EXPECT_THAT(reason("exit 0"), HasSubstr("printed nothing"));
  EXPECT_THAT(reason(R"(echo '{"valid": "true"}')"), HasSubstr(R"(printed "valid": "true")"));
  EXPECT_THAT(reason(R"(echo '{"valid": "unknown", "reason": "too few"}')"), HasSubstr("too few"));
}

TEST(OperationsFromProgram, AreItsLines) {
  const std::vector<Op> operations =
      operations_from_program({"printf", R"({"f":"buy","value":[1,2]}\n\n{"f":"stock"}\n)"});
  EXPECT_THAT(operations, ElementsAre(invocation(Symbol::of("buy"), Value(1, 2)),
                                      invocation(Symbol::of("stock"))));
  EXPECT_THROW(operations_from_program({"echo", "buy 3"}), UsageError);
  EXPECT_THROW(operations_from_program({"false"}), UsageError);
}

}  // namespace
}  // namespace faultline::program_checker_test
