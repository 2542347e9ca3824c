// faultline test --schedules: a folder of regression tests.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct ScheduleFolderTest : testing::Test {
  Program program;

  ScheduleFolderTest() { fs::create_directories(program.path("tests/old")); }

  // A schedule whose reads are stale if the target has the bug: the leader is isolated, and still
  // answers.
  void write_schedule(const std::string& file, const std::string& bugs) const {
    std::string text = R"({"faultline":"schedule","target":"raft","bugs":[)" + bugs + "]}\n" +
                       R"([1000000000,0,"invoke","write",0,1]
[2000000000,"nemesis","invoke","start-partition",null,"leader"]
[2160000000,1,"invoke","write",0,2]
)";
    for (const char* process : {"2", "3", "4", "5", "6"}) {
      text += std::string("[2190000000,") + process + ",\"invoke\",\"read\",0]\n";
    }
    program.write(file, text + "[4000000000,\"nemesis\",\"invoke\",\"stop-partition\"]\n");
  }
};

TEST_F(ScheduleFolderTest, RunsAllAndNamesEachFile) {
  write_schedule("tests/a.jsonl", "");
  write_schedule("tests/b.jsonl", "\"stale-read\"");
  write_schedule("tests/old/c.jsonl", "");
  program.write("tests/README.md", "not a schedule\n");
  const Ended ended = program.run("test --schedules tests --junit out.xml --summary out.md");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("3 schedules in tests\n"), HasSubstr("\ntests/a.jsonl: "),
                               HasSubstr("\ntests/b.jsonl: "), HasSubstr("\ntests/old/c.jsonl: ")));
  EXPECT_THAT(ended.out, HasSubstr("\nINVALID: 1 of 3 schedules (tests/b.jsonl)\n"));
  const std::string junit = slurp(program.path("out.xml"));
  for (const char* file : {"tests/a.jsonl", "tests/b.jsonl", "tests/old/c.jsonl"}) {
    EXPECT_THAT(junit, HasSubstr(std::string("<testsuite name=\"") + file + "\""));
  }
  EXPECT_THAT(junit, HasSubstr("repeat  ./faultline test --schedule tests/b.jsonl"));
  EXPECT_THAT(slurp(program.path("out.md")), HasSubstr("| tests/b\\.jsonl | ❌ invalid |"));

  fs::remove(program.path("tests/b.jsonl"));
  const Ended fixed = program.run("test --schedules tests/ --test-count 2");
  EXPECT_EQ(fixed.code, 0) << fixed.out << fixed.err;
  EXPECT_THAT(fixed.out, AllOf(HasSubstr("tests/a.jsonl seed 2: "), HasSubstr("VALID: all 2 ")));
  EXPECT_TRUE(fs::exists(program.latest("history.jsonl")));
}

TEST_F(ScheduleFolderTest, ATestOfSeveralRunsHasOneResult) {
  program.write("tests/random.jsonl",
                R"({"faultline":"schedule","random":true,"runs":3,"time-limit-ns":2000000000})"
                "\n");
  program.write("tests/stale.jsonl",
                R"({"faultline":"schedule","random":true,"runs":50,"bugs":["follower-read"]})"
                "\n");
  const Ended ended = program.run("test --schedules tests --junit out.xml");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\ntests/random.jsonl: run 3 of 3: "));
  EXPECT_THAT(ended.out, testing::ContainsRegex("\ntests/stale.jsonl: run [0-9]+ of 50: "));
  const std::string junit = slurp(program.path("out.xml"));
  const std::string suite = "<testsuite name=\"tests/random.jsonl\"";
  EXPECT_THAT(junit, AllOf(HasSubstr(suite), HasSubstr("all 3 runs")));
  EXPECT_EQ(junit.find(suite, junit.find(suite) + 1), std::string::npos);
}

TEST_F(ScheduleFolderTest, ARandomTestHasNoOperations) {
  program.write("tests/a.jsonl", R"({"faultline":"schedule","random":true,"runs":0}
[0,0,"invoke","write",0,1]
)");
  const Ended ended = program.run("test --schedules tests");
  EXPECT_EQ(ended.code, 254) << ended.out;
  EXPECT_THAT(ended.err, AllOf(HasSubstr("'runs' must be a whole number from 1"),
                               HasSubstr("tests/a.jsonl:2: expected no operation")));
}

TEST_F(ScheduleFolderTest, AllMistakesAreSaidBeforeAnythingIsRun) {
  write_schedule("tests/a.jsonl", "");
  write_schedule("tests/b.jsonl", "\"no-such-bug\"");
  program.write("tests/c.jsonl", "nonsense\n");
  const Ended ended = program.run("test --schedules tests");
  EXPECT_EQ(ended.code, 254) << ended.out;
  EXPECT_THAT(ended.err, AllOf(HasSubstr("tests/b.jsonl"), HasSubstr("tests/c.jsonl"),
                               Not(HasSubstr("tests/a.jsonl"))));
  EXPECT_FALSE(fs::exists(program.path("results")));
}

TEST_F(ScheduleFolderTest, AFolderWithoutASchedulePassesNothing) {
  for (const std::string wrong :
       {"test --schedules tests", "test --schedules nowhere", "test --schedules tests --seed 3",
        "test --schedules tests --schedule a.jsonl"}) {
    const Ended ended = program.run(wrong);
    EXPECT_EQ(ended.code, 254) << wrong << ended.out;
    EXPECT_THAT(ended.err, HasSubstr("--schedules")) << wrong;
  }
}

}  // namespace
}  // namespace faultline
