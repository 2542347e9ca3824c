#include "targets/command/failed_tests.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/rng.hpp"

namespace faultline::command {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const std::vector<std::pair<std::string, std::string>> kNamingLines{
    {"--- FAIL: TestVote (0.25s)", "TestVote"},
    {"\x16--- FAIL: TestVote (0.25s)\r", "TestVote"},
    {"test log::appends ... \x1b[31mFAILED\x1b[0m", "log::appends"},
    {"---- log::appends stdout ----", "log::appends"},
    {"FAILED a.py::test_b[x y] - assert 1 == 2", "a.py::test_b[x y]"},
    {"ERROR a.py::test_b", "a.py::test_b"},
    {"[  FAILED  ] Log.Appends (3 ms)", "Log.Appends"},
    {"[  FAILED  ] All/Log.Appends/1, where GetParam() = 4 (3 ms)", "All/Log.Appends/1"},
    {"FAIL: test_append (test_log.LogTest.test_append)", "test_append"},
    {"12) appends(org.example.LogTest)", "appends(org.example.LogTest)"}};

TEST(FailedTests, EachFormatNamesItsTestOnce) {
  for (const auto& [line, name] : kNamingLines) {
    const FailedTests failed = failed_tests_in({"", line, line});
    EXPECT_THAT(failed.names, ElementsAre(name));
    EXPECT_EQ(failed.first_line, 1U);
  }
}

TEST(FailedTests, GoNamesTheTestThatHangs) {
  EXPECT_THAT(failed_tests_in({"\trunning tests:", "\t\tTestVote (10m0s)"}).names,
              ElementsAre("TestVote"));
}

TEST(FailedTests, SummariesAndLogsNameNone) {
  EXPECT_THAT(failed_tests_in({"--- PASS: TestVote (0.25s)", "FAILED (failures=1)", "test a ... ok",
                               "[  FAILED  ] 2 tests, listed below:", "ERROR: no leader (term 3)",
                               "test result: FAILED. 1 passed", "1) first of all (really)", "17"})
                  .names,
              IsEmpty());
}

TEST(FailedTests, DamagedLinesGiveNoLongerNames) {
  Rng rng(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string line = rng.pick(kNamingLines).first;
    const std::size_t at = rng.below(line.size());
    line.replace(at, rng.below(30), 1, static_cast<char>(i));
    for (const std::string& name : failed_tests_in({line}).names)
      ASSERT_LT(name.size(), line.size());
  }
}

TEST(FailedTests, JunitHasFailuresAndErrorsInNestedSuites) {
  const std::string xml = R"(<testsuites><testsuite><testcase name="fine"/>
      <testcase classname="A" name="a &lt; b"><failure/></testcase>
      <testcase name="s"><skipped/></testcase>
      <testsuite><testcase name="deep"><error/></testcase></testsuite></testsuite></testsuites>)";
  EXPECT_THAT(failed_tests_in_junit(xml), ElementsAre("A.a < b", "deep"));
  EXPECT_THAT(failed_tests_in_junit(xml.substr(0, 100)), IsEmpty());
}

}  // namespace
}  // namespace faultline::command
