// --env virtual: real processes whose runs come back.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "tests/cli/host_state.hpp"
#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::Not;

struct VirtualTest : testing::Test {
  Program program;

  void SetUp() override {
    if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  }
};

// A Raft of our own, each node a process; its bug needs a fault to be seen.
TEST_F(VirtualTest, AViolationComesBackByteForByte) {
  const Ended found = program.run(
      "test --env virtual --nodes 3 --bug follower-read --nemesis kill,clock --time-limit 6");
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  const std::string history = slurp(program.latest("history.jsonl"));
  for (const char* how : {"replay", "replay --from-schedule"}) {
    const Ended replayed = program.run(how);
    EXPECT_EQ(replayed.code, 1) << replayed.out << replayed.err;
    EXPECT_THAT(replayed.out, HasSubstr("the same history byte for byte"));
    EXPECT_EQ(slurp(program.latest("history.jsonl")), history);
  }
}

TEST_F(VirtualTest, EtcdIsTheSameWhoeverRunsIt) {
  const std::string test =
      "test --env virtual --target etcd --workload append --nodes 3 --time-limit 3 --seed 2";
  const Ended first = program.run(test);
  if (first.err.find("etcd is not installed") != std::string::npos) GTEST_SKIP() << first.err;
  ASSERT_EQ(first.code, 0) << first.out << first.err;
  const std::string history = slurp(program.latest("history.jsonl"));
  const std::string log = slurp(program.latest("n1.log"));
  const Ended second = program.shell("HOME=/nowhere MORE=variables exec \"$P\" " + test);
  ASSERT_EQ(second.code, 0) << second.out << second.err;
  EXPECT_EQ(slurp(program.latest("history.jsonl")), history);
  EXPECT_EQ(slurp(program.latest("n1.log")), log);
}

// The run from the seed has timers that ring in vain, and asks who leads between hand-overs.
TEST_F(VirtualTest, TheScheduleOfEtcdGivesTheSameRunAsItsSeed) {
  const Ended first = program.run(
      "test --env virtual --target etcd --nodes 3 --time-limit 2 --seed 2 --nemesis none");
  if (first.err.find("etcd is not installed") != std::string::npos) GTEST_SKIP() << first.err;
  ASSERT_EQ(first.code, 0) << first.out << first.err;
  const Ended replayed = program.run("replay --from-schedule");
  EXPECT_EQ(replayed.code, 0) << replayed.out << replayed.err;
  EXPECT_THAT(replayed.out, HasSubstr("the same history byte for byte"));
}

TEST_F(VirtualTest, AnInterruptedRunIsReplayedToTheMicrosecond) {
  const Ended cut = program.shell(
      "\"$P\" test --env virtual --nodes 3 --nemesis kill,partition --seed 1 --time-limit 100000 & "
      "run=$!; until test \"$(cat results/latest/history.jsonl | wc -l)\" -gt 600; do "
      "kill -0 $run || break; sleep 0.05; done 2>/dev/null; kill -TERM $run; wait $run");
  ASSERT_EQ(cut.code, 2) << cut.out << cut.err;
  const Ended replayed = program.run("replay");
  EXPECT_EQ(replayed.code, 2) << replayed.out << replayed.err;
  EXPECT_THAT(replayed.out, HasSubstr("the same history byte for byte"));
  EXPECT_THAT(replayed.out, HasSubstr("the run was interrupted there"));
}

// The target takes a while to build, and does so once.
TEST_F(VirtualTest, TheFirstRunOfATargetThatInstallsItselfIsLikeTheNext) {
  std::filesystem::create_directory(program.path("store"));
  program.write("store/target.json", R"({
    "nodes": 1,
    "install": ["sh", "-c", "test -e {cache}/built || { sleep 0.5; echo once >>{cache}/built; }"],
    "start": ["sh", "-c", "cat {cache}/built; exec sleep 1000"],
    "client": ["sh", "-c", "while read op; do echo '{\"type\":\"ok\"}'; done"],
    "workloads": ["no-lost-writes"]
  })");
  const std::string test =
      "HOME=$PWD exec \"$P\" test --env virtual --target store --time-limit 1 --no-agreement";
  std::set<std::string> histories;
  for (int i = 0; i < 2; ++i) {
    const Ended ended = program.shell(test);
    ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_THAT(slurp(program.latest("n1.log")), HasSubstr("\nonce\n"));
    histories.insert(slurp(program.latest("history.jsonl")));
  }
  EXPECT_EQ(histories.size(), 1U);
}

// Python keeps what it has compiled, and compares the times of files, which are all the same here.
TEST_F(VirtualTest, WhatWasEditedIsRunAsItIs) {
  std::filesystem::create_directory(program.path("store"));
  program.write("store/node.py",
                "import rules, time\nprint(rules.NAME, flush=True)\n"
                "time.sleep(1000)\n");
  program.write("store/target.json", R"({
    "nodes": 1, "start": ["python3", "{target}/node.py"],
    "client": ["sh", "-c", "while read op; do echo '{\"type\":\"ok\"}'; done"],
    "workloads": ["no-lost-writes"]
  })");
  for (const char* name : {"first", "other"}) {
    program.write("store/rules.py", fmt::format("NAME = '{}'\n", name));
    const Ended ended = program.run(
        "test --env virtual --target store --time-limit 6 --nemesis kill --nemesis-interval 0.2");
    ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
    const std::string log = slurp(program.latest("n1.log"));
    EXPECT_THAT(log, HasSubstr(fmt::format("\n{}\n", name)));
    EXPECT_THAT(log, HasSubstr("its power failed"));
    EXPECT_THAT(log, Not(HasSubstr("EOFError"))) << "that folder is no part of a node";
  }
  EXPECT_FALSE(std::filesystem::exists(program.path("store/__pycache__")));
}

// Its clients say where it lies.
TEST_F(VirtualTest, AReplayKnowsThatTheFolderLiesElsewhere) {
  std::filesystem::create_directories(program.path("a/store"));
  program.write("a/store/target.json", R"({
    "nodes": 1, "start": ["sleep", "1000"],
    "client": ["sh", "-c",
               "while read op; do echo '{\"type\":\"fail\",\"error\":\"{target}\"}'; done"],
    "workloads": ["no-lost-writes"]
  })");
  const Ended first = program.run("test --env virtual --target a/store --time-limit 1 --rate 20");
  ASSERT_EQ(first.code, 2) << first.out << first.err;
  std::filesystem::rename(program.path("a"), program.path("b"));
  const Ended gone = program.run("replay");
  EXPECT_EQ(gone.code, 254) << gone.out;
  EXPECT_THAT(gone.err,
              HasSubstr("--target a/store: there is none of that name, neither here nor"));
  EXPECT_THAT(gone.err, HasSubstr(program.path("a/store").string() + ", is gone"));
  std::filesystem::create_directories(program.path("c/a"));
  std::filesystem::rename(program.path("b/store"), program.path("c/a/store"));
  const Ended moved = program.shell("cd c && exec \"$P\" replay ../results/latest");
  EXPECT_EQ(moved.code, 2) << moved.out << moved.err;
  EXPECT_THAT(moved.out, HasSubstr("the seed now gives a different run: the target's folder was " +
                                   program.path("a/store").string() + ", now it is " +
                                   program.path("c/a/store").string()));
  EXPECT_THAT(moved.out, HasSubstr("there was a violation in 0 of 1 attempt"));
}

TEST_F(VirtualTest, AReplayStandsStillAndGoesOnToTheSameHistory) {
  std::filesystem::create_directory(program.path("store"));
  program.write("store/target.json", R"({
    "nodes": 1, "start": ["sh", "-c", "while true; do sleep 0.1; date; done"],
    "client": ["sh", "-c", "while read op; do echo '{\"type\":\"ok\"}'; done"],
    "workloads": ["no-lost-writes"]
  })");
  const Ended first = program.run("test --env virtual --target store --time-limit 2 --rate 20");
  ASSERT_EQ(first.code, 1) << first.out << first.err;
  const Ended stopped = program.shell("exec \"$P\" replay --stop-at 1.5 </dev/null");
  EXPECT_EQ(stopped.code, first.code) << stopped.out << stopped.err;
  EXPECT_THAT(stopped.out, HasSubstr("the same history byte for byte"));
  EXPECT_THAT(stopped.err, HasSubstr("All programs stand still at 1.5"));
  EXPECT_THAT(stopped.err, HasSubstr("n1: gdb /"));
  std::string core(16, ' ');
  for (const auto& file : std::filesystem::directory_iterator(program.latest("stopped"))) {
    if (file.path().extension() != ".core") continue;
    std::ifstream(file.path()).read(core.data(), std::ssize(core));
  }
  EXPECT_EQ(core.find("ELF"), 1U);
}

TEST_F(VirtualTest, NothingIsLeftWhenItIsKilled) {
  const std::string before = host_state();
  // The seed is on the command line of all of them, and on none of another run of this test.
  const std::string seed = fmt::format("7418{:07}", ::getpid());
  program.run_and_kill("test --env virtual --nodes 3 --time-limit 100 --seed " + seed + "0", [&] {
    return program.shell("pgrep -f 'node raft.*" + seed + "[0]'").code == 0;
  });
  const Ended left = program.shell(fmt::format(
      "for i in $(seq 3000); do pgrep -f '{}[0]' || exit 0; sleep 0.01; done; exit 1", seed));
  EXPECT_EQ(left.code, 0) << left.out;
  EXPECT_EQ(host_state(), before);
}

TEST_F(VirtualTest, RunsOfACampaignSideBySideAreThoseThatTestGives) {
  const std::string plan = " --env virtual --target raft --nodes 3 --time-limit 1";
  const Ended ended = program.run("campaign --seeds 1-2 --jobs 2 --keep-all --dir all" + plan);
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  std::set<std::string> histories;
  for (const auto& file : std::filesystem::recursive_directory_iterator(program.path("all"))) {
    if (file.path().filename() != "virtual.json") continue;
    histories.insert(slurp(file.path().parent_path() / "history.jsonl"));
  }
  EXPECT_EQ(histories.size(), 2U);
  ASSERT_EQ(program.run("test --seed 2 --start-seed 1" + plan).code, 0);
  EXPECT_TRUE(histories.contains(slurp(program.latest("history.jsonl"))));
}

}  // namespace
}  // namespace faultline
