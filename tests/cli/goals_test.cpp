// Guided campaigns of real programs in virtual time, on the target of tests/bench/backlog.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline::goals_test {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

const std::string kBacklog =
    " --target " + build_root() + "/tests/bench/backlog --env virtual --rate 100 --concurrency 1 ";

struct Goals : testing::Test {
  const Program program;

  void SetUp() override {
    if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  }
};

std::vector<json> json_lines(const std::string& text) {
  std::vector<json> all;
  for (const std::string& line : lines_of(text)) all.push_back(json::parse(line));
  return all;
}

// A hundred fresh operations reach this goal once in about 30,000 runs.
TEST_F(Goals, NumericGuidanceLeadsToAGoalThatFreshSeedsMiss) {
  const std::string options = kBacklog + "--nemesis none --time-limit 1 --set goal=26";
  const Ended ended = program.run("campaign --guided --jobs 1 --seeds 1-120 --json" + options);
  ASSERT_EQ(ended.code, 0) << ended.err;
  std::string repeat;
  for (const json& run : json_lines(ended.out)) {
    const bool reaches =
        run.value("/coverage/goals/sometimes \"26 jobs wait\""_json_pointer, false);
    if (reaches && repeat.empty()) repeat = run.at("repeat");
  }
  ASSERT_THAT(repeat, HasSubstr("--branches"));
  const Ended again = program.run(repeat);
  EXPECT_EQ(again.code, 0) << again.out << again.err;
  EXPECT_THAT(again.out, testing::Not(HasSubstr("did not reach")));
  EXPECT_THAT(program.run("replay").out, HasSubstr("the same history byte for byte"));
}

// The events from `from` to `to` seconds.
std::vector<json> between(const std::vector<json>& history, double from, double to) {
  std::vector<json> part;
  for (const json& event : history) {
    const double time = event.is_array() ? event[0].get<double>() / 1e9 : -1;
    if (time >= from && time < to) part.push_back(event);
  }
  return part;
}

TEST_F(Goals, ABranchKeepsThePastAndChangesTheOperations) {
  const auto history = [this](const std::string& more) {
    const Ended ended = program.run("test" + kBacklog + "--time-limit 3 --seed 1 " + more);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    return json_lines(slurp(program.latest("history.jsonl")));
  };
  const std::vector<json> whole = history("--nemesis none");
  const std::vector<json> branched = history("--nemesis none --branches 1:0:7");
  const std::vector<json> twice = history("--nemesis none --branches 1:0:7,2:0:8");
  EXPECT_EQ(between(branched, 0, 1), between(whole, 0, 1));
  EXPECT_NE(between(branched, 1, 2), between(whole, 1, 2));
  EXPECT_EQ(between(twice, 0, 2), between(branched, 0, 2));
  EXPECT_NE(between(twice, 2, 3), between(branched, 2, 3));

  const std::string faults = "--nemesis kill,pause --nemesis-interval 0.2";
  const std::vector<json> past = between(history(faults), 0, 2);
  int injected = 0;
  for (const json& event : past) {
    const bool is_begin = event[1] == "nemesis" && event[2] == "invoke";
    const json& f = event[3];
    if (is_begin && (f == "kill" || f == "restart" || f == "pause" || f == "resume")) ++injected;
  }
  ASSERT_GT(injected, 0);
  const std::string branch = " --branches 2:" + std::to_string(injected) + ":7";
  EXPECT_EQ(between(history(faults + branch), 0, 2), past);
}

}  // namespace
}  // namespace faultline::goals_test
