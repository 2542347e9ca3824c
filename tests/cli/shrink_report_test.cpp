// faultline shrink: what it prints and writes. The failures here take few and short runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "tests/cli/program.hpp"

namespace faultline::shrink_report_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

struct ShrinkReport : testing::Test {
  Program program;

  void find_follower_read() const {
    ASSERT_EQ(program
                  .run("test --no-swarm --nemesis pause --time-limit 2 --bug follower-read "
                       "--test-count 20")
                  .code,
              1);
  }

  // Runs a store that reads what nobody wrote. Each of its clients begins with `prelude`.
  Ended run_wrong_store(const std::string& environment, const std::string& prelude = "") const {
    std::filesystem::create_directory(program.path("store"));
    program.write("store/client.sh", "value=77\n" + prelude + R"(
while read -r _; do echo "{\"type\": \"ok\", \"value\": $value}"; done)");
    program.write("store/target.json", R"({"nodes": 1, "start": ["sh", "-c", "echo up; sleep 999"],
      "ready": {"log": "up"}, "client": ["sh", "{target}/client.sh"],
      "workloads": ["rw-register"], "shared": ["."]})");
    program.write("wrong.jsonl", R"({"faultline":"schedule","target":"./store","nodes":1,)"
                                 R"("workload":"rw-register","concurrency":1,"threads-per-key":1,)"
                                 R"("nemeses":["none"],"environment":")" +
                                     environment + "\"}\n[0,0,\"invoke\",\"read\",0]\n");
    return program.run("test --schedule wrong.jsonl");
  }
};

TEST_F(ShrinkReport, SaysWhatItTriesAndWhatItTook) {
  find_follower_read();
  const Ended ended = program.run("shrink --attempts 1 --output least.jsonl");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::StartsWith("shrinking results/"));
  EXPECT_THAT(ended.out, ContainsRegex("\n[0-9]+ runs in [0-9.]+ s\n"));
  EXPECT_THAT(ended.out, HasSubstr("final reads"));
  EXPECT_THAT(ended.out, Not(HasSubstr("not invalid")));
  const std::string least = slurp(program.path("least.jsonl"));
  EXPECT_THAT(least, HasSubstr("# linearizable: key "));
  EXPECT_THAT(least, HasSubstr(R"("nemeses":["none"])"));
}

TEST_F(ShrinkReport, JsonNamesTheRegressionTestAndProgressIsRare) {
  find_follower_read();
  const Ended ended = program.run("shrink --attempts 1 --json --test lasting.jsonl");
  const auto json = nlohmann::json::parse(ended.out);
  EXPECT_EQ(json.at("test").at("file"), "lasting.jsonl");
  EXPECT_TRUE(std::filesystem::exists(program.path("lasting.jsonl")));
  EXPECT_LE(std::ranges::count(ended.err, '\n'), json.at("seconds").get<double>() / 5) << ended.err;
}

TEST_F(ShrinkReport, OnATerminalTheLineOfProgressIsErasedInTheEnd) {
  find_follower_read();
  const Ended ended = program.shell(R"(script -qec "$P shrink --time-limit 1e-8" /dev/null)");
  EXPECT_THAT(ended.out, ContainsRegex("\\[Kshrinking: [^\r]*\r\x1b\\[K[0-9]+ runs? in "));
}

// Without its schedule the final phase would be the workload's, whose reads do not count.
TEST_F(ShrinkReport, ARunOfAScheduleIsComparedWithThatSchedule) {
  if (!program.has_environment("virtual")) GTEST_SKIP() << "this machine has no --env virtual";
  ASSERT_EQ(run_wrong_store("virtual").code, 1);
  const Ended ended = program.shell(R"(
echo '[0,"nemesis","invoke","healed"]
[0,0,"invoke","read",0]' >>wrong.jsonl
"$P" test --schedule wrong.jsonl >&2; "$P" shrink --time-limit 1e-8 --json)");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_EQ(nlohmann::json::parse(ended.out).at("before").at("ops"), 2);
}

TEST_F(ShrinkReport, AViolationThatDoesNotComeBackLeavesNoSchedule) {
  ASSERT_EQ(program.run("test --no-swarm --nemesis none --time-limit 0.2").code, 0);
  std::string history = slurp(program.latest("history.jsonl"));
  const std::string read = R"("ok","read",)";
  const std::size_t value = history.find(',', history.find(read) + read.size()) + 1;
  history.replace(value, history.find(']', value) - value, "987");
  program.write("results/latest/history.jsonl", history);
  const Ended thorough = program.run("shrink --attempts 2 --output least.jsonl");
  EXPECT_EQ(thorough.code, 254);
  EXPECT_THAT(thorough.err, HasSubstr("does not come back"));
  const Ended hasty = program.run("shrink --time-limit 1e-8 --attempts 100 --output least.jsonl");
  EXPECT_EQ(hasty.code, 254);
  EXPECT_THAT(hasty.err, HasSubstr("does not fail when it is run once more"));
  EXPECT_FALSE(std::filesystem::exists(program.path("least.jsonl")));
}

TEST_F(ShrinkReport, CandidatesThatNeverRanDoNotMakeAResultMinimal) {
  if (!program.has_environment("virtual")) GTEST_SKIP() << "this machine has no --env virtual";
  const Ended found = run_wrong_store("virtual");
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  const Ended ended = program.run("shrink --time-limit 1e-8 --attempts 1");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("Stopped early"));
  EXPECT_THAT(ended.out, HasSubstr("this test repeats only that run: "));
  EXPECT_EQ(program.run("test --schedule results/latest/regression.jsonl").code, 1);
}

// The store is wrong in the recorded run and in one replay. In the next run it asks for SIGTERM.
TEST_F(ShrinkReport, InRealTimeItReplaysFirstAndTheLastRunsCanBeInterrupted) {
  const Ended found = run_wrong_store("local", R"(cd "${0%/*}"
mkdir first 2>/dev/null || mkdir second 2>/dev/null || {
  value=null; : >third; until [ -e sent ]; do sleep 0.01; done; })");
  if (lacks_local(found)) GTEST_SKIP() << found.err;
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  const Ended ended = program.shell(R"(
"$P" shrink --time-limit 1e-8 & shrink=$!
until [ -e store/third ]; do kill -0 $shrink || exit; sleep 0.01; done
kill $shrink; : >store/sent; wait $shrink
echo "exit $?, stored $(ls -d results/store*/2* | wc -l).")");
  EXPECT_THAT(ended.out, HasSubstr("repeating the run first"));
  EXPECT_THAT(ended.out, HasSubstr("\n1 run in "));
  EXPECT_THAT(ended.out, HasSubstr("exit 2, stored 2.")) << ended.err;
}

}  // namespace
}  // namespace faultline::shrink_report_test
