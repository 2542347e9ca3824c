#include "targets/command/failed_tests.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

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
    {"FAILED a.py::test_p[a[0] - b] - assert [1] - [2]", "a.py::test_p[a[0] - b]"},
    {"FAILED a.py::test_p[a - c]", "a.py::test_p[a - c]"},
    {"waiting...--- FAIL: TestVote (0.25s)", "TestVote"},
    {"        FAIL [   0.063s] (1/4) kv log::appends", "log::appends"},
    {"     SIGABRT [   0.063s] kv log::appends", "log::appends"},
    {"    not ok 1 - appends twice", "appends twice"},
    {"not ok 1 - fixes \\#7", "fixes #7"},
    {"not ok 1 - first # time=12.3ms", "first"},
    {"not ok 2 keeps #7 # timeout after 1s", "keeps #7"},
    {"not ok - 3 nodes", "3 nodes"},
    {"not ok 3rd try", "3rd try"},
    {"not ok 4", "test 4"},
    {"not ok", "test"},
    {"[  FAILED  ] All/Log: SetUpTestSuite or TearDownTestSuite",
     "All/Log: SetUpTestSuite or TearDownTestSuite"},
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

std::vector<std::string> names_in(const std::string& output) {
  std::vector<std::string> lines;
  std::istringstream text(output);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  return failed_tests_in(lines).names;
}

TEST(FailedTests, GoNamesNoSubtests) {
  EXPECT_THAT(names_in(std::string(5000, '.') + "--- FAIL: TestA (0s)\n    --- FAIL: TestA/b (0s)"),
              ElementsAre("TestA"));
}

TEST(FailedTests, CargoListsThemAtTheEnd) {
  EXPECT_THAT(names_in("test a ... hi\nFAILED\n\nfailures:\n    at a.rs\n\nfailures:\n    a\n"
                       "    a.rs - f (line 4)\n\ntest result: FAILED. 0 passed\n    `--lib`"),
              ElementsAre("a", "a.rs - f (line 4)"));
}

TEST(FailedTests, OnlyTheLastTryOfNextestCounts) {
  EXPECT_THAT(names_in("  TRY 1 FAIL [   0.1s] kv a\n     Summary [   0.4s] 2 tests run\n"
                       "   FLAKY 2/2 [   0.1s] kv a\n  TRY 2 ABRT [   0.1s] (2/2) kv b"),
              ElementsAre("b"));
}

TEST(FailedTests, PytestHasTitlesIfItHasNoSummary) {
  const std::string titles =
      "== ERRORS ==\n__ ERROR at setup of test_e __\n== FAILURES ==\n_ test_p[a - b] _\n_ _ _ _\n"
      "== PASSES ==\n__ test_fine __\n";
  EXPECT_THAT(names_in(titles), ElementsAre("test_e", "test_p[a - b]"));
  EXPECT_THAT(names_in(titles + "ERROR a.py::test_e"), ElementsAre("a.py::test_e"));
}

TEST(FailedTests, PytestNamesTheTestOfASubtestAndAFileThatItCannotImport) {
  EXPECT_THAT(names_in("== short test summary info ==\n"
                       "SUBFAILED[my msg] (i=1) a.py::A::test_a - KeyError\n"
                       "SUBFAILED(<subtest>) a.py::test_b[x y] - assert 0\n"
                       "FAILED a.py::test_b[x y] - contains 1 failed subtest\n"
                       "SUBSKIPPED(i=1) a.py::test_c - no\nERROR b.py"),
              ElementsAre("a.py::A::test_a", "a.py::test_b[x y]", "b.py"));
  EXPECT_THAT(names_in("== ERRORS ==\n__ ERROR collecting b.py __\n== FAILURES ==\n"
                       "__ test_a [my msg] (i=0) __\n__ test_a (i=1) __"),
              ElementsAre("b.py", "test_a"));
}

TEST(FailedTests, UnittestNamesErrorsOfAnyTestAndOfFixtures) {
  std::string output;
  for (const char* line : {"ERROR: testCamel (m.A.testCamel)", "ERROR: runTest (m.C) [why] (i=1)",
                           "ERROR: setUpClass (m.B)", "ERROR: tearDownModule (m)",
                           "UNEXPECTED SUCCESS: test_c (m.A.test_c)"})
    output += std::string(70, '=') + "\n" + line + "\nERROR: leader (term 3)\n";
  EXPECT_THAT(names_in(output), ElementsAre("testCamel", "runTest", "setUpClass (m.B)",
                                            "tearDownModule (m)", "test_c"));
}

TEST(FailedTests, TapExpectsOnlyFailuresWithADirective) {
  EXPECT_THAT(names_in("not ok 1 # ToDo later\nnot ok - a #todo\nnot ok 3 b # Skipped: no\n"
                       "not okay\nnot ok 4 c \\# ToDo"),
              ElementsAre("c # ToDo"));
}

TEST(FailedTests, AGoogleTestThatAbortsHasNoEnd) {
  EXPECT_THAT(names_in("[ RUN      ] A.Passes\nhi[       OK ] A.Passes (0 ms)\n"
                       "[ RUN      ] A.Skips\n[  SKIPPED ] A.Skips (0 ms)\n[ RUN      ] A.Aborts"),
              ElementsAre("A.Aborts"));
}

TEST(FailedTests, NodeJsAndMochaNameNoSuites) {
  EXPECT_THAT(names_in("    not ok 1 - adds\n---\n---\n---\n---\n---\nnot ok 1 - the log\n  ---\n"
                       "  failureType: 'subtestsFailed'\nnot ok 2 - later # SKIP"),
              ElementsAre("adds"));
  EXPECT_THAT(names_in("✖ the log (6.3ms)\n✖ failing tests:\n\n✖ adds (twice) (1.9ms)"),
              ElementsAre("adds (twice)"));
  EXPECT_THAT(names_in("  1) top\n  2 failing\n\n  1) top:\n     Error: no\n\n"
                       "  2) the log:\n       inner\n         adds:\n     Error: no"),
              ElementsAre("top", "the log: inner adds"));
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
