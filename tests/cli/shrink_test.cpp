// faultline shrink: the least that a failure needs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

struct Lines {
  std::string head;  // comments and the plan
  std::vector<std::string> ops;
};

Lines parts_of(const std::string& schedule) {
  Lines lines;
  std::istringstream text(schedule);
  for (std::string line; std::getline(text, line);) {
    if (line.starts_with('[')) {
      lines.ops.push_back(line + "\n");
    } else {
      lines.head += line + "\n";
    }
  }
  return lines;
}

void expect_no_idle_nemesis(const Lines& schedule) {
  for (const auto& [nemesis, functions] :
       {std::pair("\"partition\"", "partition"), std::pair("\"pause\"", "pause|resume")}) {
    const bool is_named = schedule.head.find(nemesis) != std::string::npos;
    EXPECT_EQ(is_named, testing::Value(schedule.ops, testing::Contains(ContainsRegex(functions))))
        << nemesis;
  }
}

struct ShrinkTest : testing::Test {
  Program program;

  // A run in which clients see the bug; the seed is looked for, since defaults may change.
  void find(const std::string& arguments) const {
    ASSERT_EQ(program.run("test --no-swarm --no-agreement --test-count 50 " + arguments).code, 1);
  }
};

TEST_F(ShrinkTest, WhatIsLeftFailsAndNothingOfItCanBeLeftOut) {
  for (const char* bug : {"stale-read", "retry-applies-twice"}) {
    SCOPED_TRACE(bug);
    // The failures of the first seeds are slow to retell as scenarios, which is not tested here.
    find(std::string("--seed 51 --time-limit 10 --bug ") + bug);
    const Ended ended = program.run("shrink --output least.jsonl --attempts 5");
    ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("\nMinimal: "));
    EXPECT_THAT(ended.out, HasSubstr("\n  repeat   ./faultline test --schedule least.jsonl\n"));
    const Lines least = parts_of(slurp(program.path("least.jsonl")));
    EXPECT_THAT(least.head, HasSubstr("# linearizable: "));
    EXPECT_LE(least.ops.size(), 15U);
    expect_no_idle_nemesis(least);
    if (std::string(bug) == "stale-read") {
      EXPECT_THAT(refusal_in(program.run("shrink --attempts 0")),
                  HasSubstr("--attempts 0: expected"));
      ASSERT_EQ(program.run("shrink --output again.jsonl --attempts 5").code, 1);
      EXPECT_EQ(parts_of(slurp(program.path("again.jsonl"))).ops, least.ops) << "shrunk again";
    }
    EXPECT_EQ(program.run("test --schedule least.jsonl").code, 1);
    for (std::size_t out = 0; out < least.ops.size(); ++out) {
      std::string text = least.head;
      for (std::size_t i = 0; i < least.ops.size(); ++i) {
        if (i != out) text += least.ops[i];
      }
      program.write("less.jsonl", text);
      EXPECT_THAT(program.run("test --schedule less.jsonl").code, testing::AnyOf(0, 2))
          << "without " << least.ops[out];
    }
    // It is the bug: without it, the same ops and faults do no harm.
    std::string sound = least.head;
    const std::string named = "[\"" + std::string(bug) + "\"]";
    sound.replace(sound.find(named), named.size(), "[]");
    for (const std::string& op : least.ops) sound += op;
    program.write("sound.jsonl", sound);
    EXPECT_EQ(program.run("test --schedule sound.jsonl").code, 0);
  }
}

std::string replaced(std::string text, const std::string& what, const std::string& by) {
  const std::size_t at = text.find(what);
  EXPECT_NE(at, std::string::npos) << what;
  return at == std::string::npos ? text : text.replace(at, what.size(), by);
}

// With other seeds the smallest schedules show these bugs only now and then.
TEST_F(ShrinkTest, TheRegressionTestFailsWithOtherSeedsAndIsValidWithoutTheBug) {
  for (const char* bug : {"stale-read", "read-before-noop"}) {
    SCOPED_TRACE(bug);
    const std::string find = std::string("test --test-count 100 --bug ") + bug;
    ASSERT_EQ(program.run(find).code, 1);
    const Ended ended = program.run("shrink --test lasting.jsonl");
    ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_EQ(line_after(ended.out, "for CI  "), "./faultline test --schedule lasting.jsonl");
    const std::string text = slurp(program.path("lasting.jsonl"));
    const std::string seed = text.substr(text.find("\"seed\":"), text.find(",\"nodes\":"));
    const std::string own = seed.substr(0, seed.find(','));
    int failed = 0;
    for (int other = 1; other <= 10; ++other) {
      program.write("other.jsonl",
                    replaced(text, own, "\"seed\":" + std::to_string(other * 100'000'000)));
      if (program.run("test --schedule other.jsonl").code == 1) ++failed;
    }
    EXPECT_GE(failed, 8);
    program.write("sound.jsonl", replaced(text, "[\"" + std::string(bug) + "\"]", "[]"));
    const Ended sound = program.run("test --schedule sound.jsonl");
    EXPECT_EQ(sound.code, 0) << sound.out;
    EXPECT_THAT(sound.out, ContainsRegex("run [0-9]+ of [0-9]+: seed "));
  }
}

TEST_F(ShrinkTest, TheTargetKeepsTheNodesThatItNeeds) {
  find("--target dynamo --bug overwrite-siblings");
  const Ended ended = program.run("shrink --output least.jsonl");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, ContainsRegex("nodes +[0-9]+ +3\n")) << "as many as there are replicas";
  EXPECT_EQ(program.run("test --schedule least.jsonl").code, 1);
}

TEST_F(ShrinkTest, InterruptedItKeepsTheBestSoFar) {
  find("--bug stale-read");
  const Ended ended = program.shell(
      kAwaitWork +
      "$P shrink --attempts 1000 --output least.jsonl & await_work $! 100; kill -TERM $!; wait $!");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("stopped: "));
  EXPECT_THAT(ended.out, HasSubstr("Stopped early"));
  EXPECT_EQ(program.run("test --schedule least.jsonl").code, 1);
}

TEST_F(ShrinkTest, AtItsTimeLimitItKeepsTheBestSoFar) {
  find("--bug follower-read --time-limit 10");  // A long run would not fail again in time.
  const Ended ended = program.run("shrink --time-limit 0.3 --attempts 1000 --output least.jsonl");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("Stopped early"));
  EXPECT_EQ(program.run("test --schedule least.jsonl").code, 1);
}

// An hour goes by before the bug shows. One signal ends the search, and a second one cuts the last
// run short before the bug.
TEST_F(ShrinkTest, AResultThatDoesNotFailInTheEndIsUnknown) {
  program.run("test --no-swarm --time-limit 1 --nemesis none --bug follower-read");
  nlohmann::json plan{{"faultline", "schedule"}, {"version", 1}};
  nlohmann::json stored = nlohmann::json::parse(slurp(program.latest("test.json")));
  stored.erase("faultline");
  plan.update(stored);
  std::string text = plan.dump() + "\n";
  constexpr std::int64_t kBegin = 3600 * 1'000'000'000LL;
  for (int value = 0; value < 5; ++value) {
    const std::int64_t write = kBegin + value * 1'000'000'000LL;
    text += nlohmann::json{write, 0, "invoke", "write", 7, value}.dump() + "\n";
    for (int reader = 1; reader < 10; ++reader) {
      text +=
          nlohmann::json{write + 4'000'000 + reader * 500'000, reader, "invoke", "read", 7}.dump() +
          "\n";
    }
  }
  program.write("late.jsonl", text);
  ASSERT_EQ(program.run("test --schedule late.jsonl").code, 1);
  const Ended ended = program.shell(R"sh(
    runs() { ls -d results/raft-register/2* | wc -l; }; before=$(runs)
    "$P" shrink --output least.jsonl >said & shrink=$!
    stop_when() { until eval "$1"; do kill -0 $shrink || break; sleep 0.02; done; kill $shrink; }
    stop_when 'test -s said'
    stop_when 'test $(runs) -gt $before'
    wait $shrink; code=$?; cat said; exit $code)sh");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("last run linearizable did not find stale-read"));
}

TEST_F(ShrinkTest, OfAValidRunThereIsNothingToShrink) {
  ASSERT_EQ(program.run("test --no-swarm --time-limit 1").code, 0);
  const Ended ended = program.run("shrink");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("expected a run that is invalid; it is valid"));
}

}  // namespace
}  // namespace faultline
