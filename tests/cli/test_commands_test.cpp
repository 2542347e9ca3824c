// Workloads that are a folder of test commands, each of which runs at the time that its name says.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/program.hpp"

namespace faultline::test_commands_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct TestCommands : testing::Test {
  const Program program;

  void SetUp() override {
    if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
    std::filesystem::create_directory(program.path("commands"));
    program.write("target.json", R"({"start": ["sleep", "1000"], "nodes": 2,
      "ready": {"run": ["true"]}, "workloads": {"orders": {"commands": "{target}/commands"}}})");
  }
  void add(const std::string& name, const std::string& script) const {
    program.write("commands/" + name, "#!/bin/sh\n" + script + "\n");
    std::filesystem::permissions(program.path("commands/" + name),
                                 std::filesystem::perms::owner_all);
  }
  Ended test(const std::string& more = "--nemesis none --seed 1") const {
    return program.run("test --target . --env virtual --time-limit 3 --rate 20 " + more);
  }
};

// How the commands of the latest run overlapped.
struct Timeline {
  std::map<std::string, std::set<std::string>> beside;  // by command: those that ran meanwhile
  std::vector<std::string> after_healing;

  explicit Timeline(const Program& program) {
    std::istringstream in(slurp(program.latest("history.jsonl")));
    std::multiset<std::string> running;
    bool is_healed = false;
    for (std::string line; std::getline(in, line);) {
      const auto event = nlohmann::json::parse(line);
      if (!event.is_array()) continue;
      const std::string f = event[3];
      is_healed = is_healed || f == "healed";
      if (event[1] == "nemesis") continue;
      if (event[2] != "invoke") {
        running.erase(running.find(f));
        continue;
      }
      if (is_healed) after_healing.push_back(f);
      beside[f].insert(running.begin(), running.end());
      for (const std::string& other : running) beside[other].insert(f);
      running.insert(f);
    }
  }
};

TEST_F(TestCommands, EachRunsAtItsTime) {
  add("first_tables", "sleep 2; touch tables");
  for (const char* name : {"parallel_driver_buy", "serial_driver_count", "anytime_look",
                           "eventually_serves", "finally_adds_up"}) {
    add(name, "test -e tables && test -n \"$FAULTLINE_ADDRESSES\" && sleep 0.2");
  }
  add("helper_never", "exit 1");
  const Ended ended = test("--nemesis pause --nemesis-interval 0.3 --seed 1");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const Timeline timeline(program);
  EXPECT_THAT(timeline.beside.at("parallel_driver_buy"),
              ElementsAre("anytime_look", "parallel_driver_buy"));
  EXPECT_THAT(timeline.beside.at("serial_driver_count"), ElementsAre("anytime_look"));
  EXPECT_THAT(timeline.after_healing, ElementsAre("nodes-ready", "finally_adds_up"));
  EXPECT_THAT(program.run("replay").out, HasSubstr("the same history byte for byte"));
  ASSERT_EQ(test("--nemesis none --seed 2").code, 0);
  EXPECT_THAT(Timeline(program).after_healing, ElementsAre("nodes-ready", "eventually_serves"));
}

TEST_F(TestCommands, ASingletonIsTheOnlyDriverOfItsRun) {
  add("singleton_driver_suite", "echo suite >> ran");
  add("parallel_driver_buy", "echo buy >> ran; sleep 1");
  add("finally_one_kind", R"sh(test "$(cat ran)" = suite || ! grep -q suite ran)sh");
  std::set<bool> was_singleton;
  for (int seed = 1; seed <= 4; ++seed) {
    const Ended ended = test("--nemesis none --seed " + std::to_string(seed));
    ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
    was_singleton.insert(Timeline(program).beside.contains("singleton_driver_suite"));
  }
  EXPECT_EQ(was_singleton.size(), 2U);
}

TEST_F(TestCommands, AStatusOtherThanZeroIsAViolationAndAssertionsCount) {
  add("parallel_driver_buy", "sleep 1");
  add("finally_adds_up", "echo counting; echo '3 items are missing'; exit 4");
  const Ended failed = test();
  EXPECT_EQ(failed.code, 1) << failed.out << failed.err;
  EXPECT_THAT(failed.out,
              HasSubstr("INVALID: finally_adds_up exited with status 4: 3 items are missing"));
  add("finally_adds_up", R"(echo '{"antithesis_assert": {"assert_type": "unreachable", )"
                         R"("message": "a gap"}}' > "$ANTITHESIS_SDK_LOCAL_OUTPUT")");
  EXPECT_THAT(test().out, HasSubstr("INVALID: unreachable \"a gap\" was reached on clients"));
}

TEST_F(TestCommands, ADriverThatIsStoppedRulesOutFinally) {
  add("parallel_driver_for_ever", "exec sleep 1000");
  add("finally_adds_up", "exit 1");
  const Ended nothing = test();
  EXPECT_EQ(nothing.code, 2) << nothing.out << nothing.err;
  EXPECT_THAT(nothing.out, HasSubstr("UNKNOWN: no command ran to its end"));
  add("eventually_serves", "true");
  EXPECT_THAT(test().out, HasSubstr("UNKNOWN: no driver ran to its end"));
  add("parallel_driver_for_ever", "[ -e ran ] && exec sleep 1000; touch ran");
  const Ended ended = test();
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("stopped at the time limit, so no finally_ command was run"));
}

TEST_F(TestCommands, AFinalCommandWithoutAnOutcomeLeavesTheVerdictOpen) {
  add("parallel_driver_buy", "sleep 1");
  add("eventually_serves", "exec sleep 1000");
  EXPECT_THAT(test().out, HasSubstr("UNKNOWN: eventually_serves: not finished after 600 s"));
}

TEST_F(TestCommands, MistakesInTheFolderAreNamed) {
  add("first_tables", "echo no database; exit 3");
  EXPECT_THAT(test().err, HasSubstr("expected a program there whose name begins with parallel_"));
  program.write("commands/anytime_look", "true");
  EXPECT_THAT(test().err, HasSubstr("anytime_look cannot be run; chmod +x"));
  add("anytime_look", "true");
  program.write("commands/anytime_look", "#!/bin/sh\r\ntrue\r\n");
  EXPECT_THAT(test().err, HasSubstr("it has Windows line endings"));
  program.write("commands/anytime_look", "#! /usr/bin/pyton -u\n");
  EXPECT_THAT(test().err, HasSubstr("names /usr/bin/pyton, which does not exist"));
  add("anytime_look", "true");
  const Ended ended = test();
  EXPECT_EQ(ended.code, 255);
  EXPECT_THAT(ended.err, HasSubstr("first_tables: exited with status 3: no database"));
}

}  // namespace
}  // namespace faultline::test_commands_test
