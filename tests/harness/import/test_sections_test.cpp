#include "harness/import/records/test_sections.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

// `n` tells operations apart.
std::string operation(int n) {
  return fmt::format(R"({{"process":4,"f":"write","value":{0},"call":{0}0,"return":{0}5}})", n);
}

// What a runner prints of two tests, with the ops of each where %1 and %2 stand.
struct Runner {
  const char* output;
  const char* first;
  const char* second;
};

constexpr Runner kRunners[] = {
    {"=== RUN   TestPut\n    map_test.go:31: %1\n--- PASS: TestPut (0.00s)\n=== RUN   TestGet\n"
     "    map_test.go:31: %2\n--- PASS: TestGet (0.00s)\nPASS\n",
     "TestPut (line 1)", "TestGet (line 4)"},
    {"--- FAIL: TestPut (0.00s)\n    map_test.go:31: %1\n--- FAIL: TestGet (0.00s)\n"
     "    map_test.go:31: %2\nFAIL\n",
     "TestPut (line 1)", "TestGet (line 3)"},
    {"%1\n--- FAIL: TestPut (0.00s)\n%2\n--- FAIL: TestGet (0.00s)\n", "TestPut (line 2)",
     "TestGet (line 4)"},
    {"=== RUN   TestPut\n%1\n--- PASS: TestPut (0.00s)\n=== RUN   TestPut\n%2\n",
     "TestPut (line 1)", "TestPut (line 4)"},
    {"2031-03-09T10:00:00.1Z [ RUN      ] Map.Put\n2031-03-09T10:00:00.1Z %1\n"
     "2031-03-09T10:00:00.1Z [       OK ] Map.Put (3 ms)\n"
     "2031-03-09T10:00:00.1Z [ RUN      ] Map.Get\n2031-03-09T10:00:00.1Z %2\n",
     "Map.Put (line 1)", "Map.Get (line 4)"},
    {"tests/map_test.py::test_put %1\nPASSED\ntests/map_test.py::test_get[2 nodes] \n%2\nPASSED\n",
     "tests/map_test.py::test_put (line 1)", "tests/map_test.py::test_get[2 nodes] (line 3)"},
    {"=== FAILURES ===\n____________ test_put ____________\n--- Captured stdout call ---\n%1\n"
     "____________ test_get ____________\n--- Captured stdout call ---\n%2\n",
     "test_put (line 2)", "test_get (line 5)"},
    {"test_put (map_test.Map) ... %1\nok\ntest_get (map_test.Map) ... %2\nok\n",
     "test_put (map_test.Map) (line 1)", "test_get (map_test.Map) (line 3)"},
    {"running 2 tests\n---- map::put stdout ----\n%1\n---- map::get stdout ----\n%2\n",
     "map::put (line 2)", "map::get (line 4)"},
    {"running 2 tests\ntest map::put ... %1\nok\ntest map::get ... %2\nok\n", "map::put (line 2)",
     "map::get (line 4)"},
    {"        PASS [   0.012s] map map::put\n  stdout:\n    %1\n        FAIL [   0.012s] map "
     "map::get\n"
     "  stdout:\n    %2\n",
     "map map::put (line 1)", "map map::get (line 4)"},
    {"==== Test output for //map:put_test:\n%1\n========\n==== Test output for "
     "//map:get_test:\n%2\n",
     "//map:put_test: (line 1)", "//map:get_test: (line 4)"},
    {"MapTest STANDARD_OUT\n    starting\n\nMapTest > put() STANDARD_OUT\n    %1\n\n"
     "MapTest > get() STANDARD_OUT\n    %2\n",
     "MapTest > put() (line 4)", "MapTest > get() (line 7)"},
    {"[INFO] Running org.example.PutTest\n%1\n[INFO] Tests run: 1\n"
     "[INFO] Running org.example.GetTest\n%2\n",
     "org.example.PutTest (line 1)", "org.example.GetTest (line 4)"},
    {"1..3\nok 1 - starts\n%1\nok 2 - puts\n%2\nnot ok 3 - gets\n", "2 - puts (line 4)",
     "3 - gets (line 6)"}};

std::string output_of(const Runner& runner, const std::string& first, const std::string& second) {
  std::string text = runner.output;
  text.replace(text.find("%1"), 2, first);
  return text.replace(text.find("%2"), 2, second);
}

TEST(TestSections, TheOpsOfTwoTestsAreNoHistory) {
  for (const Runner& runner : kRunners) {
    EXPECT_THAT(bad(output_of(runner, operation(1), operation(2))),
                AllOf(HasSubstr(std::string("found one of ") + runner.second),
                      HasSubstr(std::string("after those of ") + runner.first)))
        << runner.output;
  }
}

TEST(TestSections, OtherTestsMayRunBesideTheOneWithOps) {
  for (const Runner& runner : kRunners) {
    EXPECT_EQ(good(output_of(runner, operation(1) + "\n" + operation(2), "up again")).ops.size(),
              4U)
        << runner.output;
    EXPECT_EQ(good(output_of(runner, "up again", operation(1) + "\n" + operation(2))).ops.size(),
              4U)
        << runner.output;
  }
}

TEST(TestSections, ASubtestBelongsToItsTest) {
  EXPECT_EQ(good("=== RUN   TestMap\n=== RUN   TestMap/client-1\n=== PAUSE TestMap/client-1\n"
                 "=== RUN   TestMap/client-2\n" +
                 operation(1) + "\n=== RUN   TestIdle\n=== CONT  TestMap/client-1\n" +
                 operation(2) + "\n    --- PASS: TestMap/client-2 (0.00s)\n")
                .ops.size(),
            4U);
}

// Several tests at once: each event says which one it is of.
TEST(TestSections, GoTestSaysItInEachEvent) {
  const auto event = [](const char* test, const std::string& output) {
    std::string quoted;
    for (const char c : output) quoted += c == '"' ? "\\\"" : std::string(1, c);
    return fmt::format(
        R"({{"Time":"2031-03-09T10:00:00Z","Action":"output","Package":"a/map","Test":"{}",)"
        R"("Output":"{}\n"}})"
        "\n",
        test, quoted);
  };
  const std::string start = R"({"Action":"start","Package":"a/map"})"
                            "\n";
  const std::string one = start + event("TestPut", "=== RUN   TestPut") +
                          event("TestPut/x", "    map_test.go:31: " + operation(1)) +
                          event("TestGet", "=== RUN   TestGet") + event("TestGet", "up");
  const RecordedHistory history = good(one + event("TestPut", operation(2)));
  EXPECT_EQ(history.lines, (std::vector<std::uint32_t>{3, 3, 6, 6}));
  EXPECT_THAT(history.notes, testing::ElementsAre(HasSubstr("skipped: 3, the first is line 2")));
  EXPECT_THAT(bad(one + event("TestGet", operation(2))),
              AllOf(StartsWith("h:6:1: "), HasSubstr("found one of TestGet of a/map (line 4)")));
}

}  // namespace
}  // namespace faultline
