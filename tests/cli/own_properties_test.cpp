// Properties that users state themselves: a workload with a check of its own, and assertions.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline::own_properties_test {
namespace {

using ::testing::HasSubstr;

const std::string kShop = source_root() + "/targets/shop";

TEST(OwnProperties, TheShopSellsMoreThanItHas) {
  const Program program;
  if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  const Ended ended =
      program.run("test --target " + kShop +
                  " --env virtual --nemesis none --time-limit 3 --rate 100 --seed 1");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("more than it ever had"));
  EXPECT_THAT(ended.out, HasSubstr("always \"the stock is not negative\" was false on n"));
  const Ended again = program.run("analyze results/latest");
  EXPECT_EQ(again.code, 1) << again.out << again.err;
}

// A node that asserts by itself, without any SDK, and has nothing else to say.
constexpr const char* kNode = R"(
say() { echo "{\"antithesis_assert\": $1}" >> "$ANTITHESIS_SDK_LOCAL_OUTPUT"; }
say '{"assert_type": "sometimes", "message": "it starts", "condition": true}'
say '{"assert_type": "sometimes", "message": "it flies", "condition": false}'
exec sleep 1000
)";

TEST(OwnProperties, WhatANodeAssertsIsKeptOverKillsAndJudged) {
  const Program program;
  program.write("node.sh", kNode);
  program.write("client.sh", "while read -r line; do echo '{\"type\": \"ok\"}'; done\n");
  program.write("check.sh", "echo '{\"valid\": true}'\n");
  program.write("target.json", R"({
    "start": ["sh", "{target}/node.sh"], "client": ["sh", "{target}/client.sh"], "nodes": 3,
    "workloads": {"work": {"operations": [{"f": "go"}], "check": ["sh", "{target}/check.sh"]}}})");
  const Ended ended = program.run("test --target . --nemesis kill --time-limit 6 --seed 1");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("note: this run did not reach sometimes \"it flies\"\n"));
  const Ended campaign =
      program.run("campaign --target . --nemesis none --time-limit 2 --seeds 1-2 --jobs 1");
  EXPECT_THAT(campaign.out, HasSubstr("reached  1 of 2 goals of the programs\n"));
  EXPECT_THAT(campaign.out, HasSubstr("never reached: sometimes \"it flies\"\n"));
}

// Writes a target of two nodes, whose workload `work` passes. `more` are further fields.
void write_target(const Program& program, const std::string& node, const std::string& more = "") {
  program.write("node.sh", node);
  program.write("client.sh", "while read -r line; do echo '{\"type\": \"ok\"}'; done\n");
  program.write("check.sh", "echo '{\"valid\": true}'\n");
  program.write("target.json", "{" + more + R"(
    "start": ["sh", "{target}/node.sh", "{node}"], "client": ["sh", "{target}/client.sh"],
    "nodes": 2, "ready": {"run": ["test", "-e", "state"]},
    "workloads": {"work": {"operations": [{"f": "go"}], "check": ["sh", "{target}/check.sh"]}}})");
}

// Its assertion holds for more than a megabyte, with other details each time, and then it does not.
constexpr const char* kTalkative = R"(
line='{"antithesis_assert": {"assert_type": "always", "message": "small", '
line=$line'"details": %g, "condition"'
{ seq -f "$line: true}}" 20000; seq -f "$line: false}}" 1; } > "$ANTITHESIS_SDK_LOCAL_OUTPUT"
touch state
exec sleep 1000
)";

TEST(OwnProperties, AnAssertionInALoopIsKeptOnceForEachOutcome) {
  const Program program;
  write_target(program, kTalkative);
  const Ended ended = program.run("test --target . --nemesis none --time-limit 1 --seed 1");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("INVALID: always \"small\" was false on n")) << ended.err;
  EXPECT_LT(slurp(program.latest("history.jsonl")).size(), 100'000U);
}

// For a second both take themselves for the leader; in the end they hold the same.
constexpr const char* kTwoLeaders = R"(
say() { echo "{\"data\": 1, \"leads\": $1}" > new; mv new state; }
say false; sleep 1; say true; sleep 1; say false
exec sleep 1000
)";

TEST(OwnProperties, AnInvariantOfAllNodesIsCheckedDuringTheRun) {
  const Program program;
  if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  write_target(program, kTwoLeaders, R"("contents": {"run": ["cat", "state"], "json": "/data",
                                                     "always": ["sh", "{target}/always.sh"]},)");
  const auto run_with = [&](const std::string& always) {
    program.write("always.sh", always);
    return program.run("test --target . --env virtual --nemesis none --time-limit 3 --rate 5");
  };
  const Ended broken = run_with(R"(case $(cat) in
    *n1*true*n2*true*) echo '{"valid": false, "reason": "two nodes lead"}';;
    *) echo '{"valid": true}';; esac)");
  EXPECT_THAT(broken.out,
              HasSubstr("INVALID: always \"contents\" was false on n1, n2: two nodes lead"));
  EXPECT_THAT(broken.out, testing::ContainsRegex("first at 1\\.[0-9]+ s"));
  EXPECT_EQ(run_with(R"(echo '{"valid": true}')").code, 0);
  const Ended failing = run_with("echo 'KeyError: n3' >&2; exit 1");
  EXPECT_EQ(failing.code, 2);
  EXPECT_THAT(failing.out, HasSubstr("its 'always' exited with status 1: KeyError: n3"));
}

TEST(OwnProperties, AnInvariantThatNeverRanLeavesTheVerdictOpen) {
  const Program program;
  if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  write_target(program, kTwoLeaders, R"("contents": {"run": ["sh", "-c", "sleep 1.5; echo 1"],
                                                     "always": ["false"]},)");
  const Ended ended =
      program.run("test --target . --env virtual --nemesis none --time-limit 3 --rate 5");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("its 'always' never ran"));
}

TEST(OwnProperties, DoctorTriesContentsAndItsInvariant) {
  const Program program;
  write_target(program, kTwoLeaders, R"("contents": {"run": ["echo", "1"], "always": ["false"]},)");
  const Ended ended = program.run("doctor --target .");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_THAT(ended.out, testing::ContainsRegex("contents +yes"));
  EXPECT_THAT(ended.out, testing::ContainsRegex("always +no "));
}

TEST(OwnProperties, DoctorTriesTheClientAndTheCheck) {
  const Program program;
  write_target(program, "touch state; exec sleep 1000");
  program.write("check.sh", "grep -q '\"f\":\"go\"' \"$1\" && echo 'go was seen'; exit 7\n");
  const Ended ended = program.run("doctor --target .");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::ContainsRegex("work go +yes"));
  EXPECT_THAT(ended.out, testing::ContainsRegex("work check +no .*status 7: go was seen"));
}

TEST(OwnProperties, NewTargetWritesACheckThatFindsStaleReads) {
  const Program program;
  ASSERT_EQ(program.run("new-target mine").code, 0);
  EXPECT_THAT(slurp(program.path("mine/target.json")), HasSubstr("{target}/check.py"));
  const auto verdict = [&](const std::string& first_write, int read) {
    program.write("ops", R"({"index":0,"f":"write","value":1,"start":1,"end":2,"type":")" +
                             first_write + R"("}
{"index":1,"f":"write","value":2,"type":"ok","start":3,"end":4}
{"index":2,"f":"read","type":"ok","start":5,"end":6,"result":)" +
                             std::to_string(read) + "}\n");
    return program.shell("/usr/bin/python3 -B mine/check.py ops").out;
  };
  EXPECT_THAT(verdict("ok", 2), HasSubstr("\"valid\": true"));
  EXPECT_THAT(verdict("ok", 1), HasSubstr("a read returned 1, though 2 had replaced it"));
  EXPECT_THAT(verdict("info", 1), HasSubstr("\"valid\": true"));
  EXPECT_THAT(verdict("fail", 1), HasSubstr("which nobody wrote"));
}

}  // namespace
}  // namespace faultline::own_properties_test
