// --require: limits for latency, throughput, errors and outages, apart from the verdict.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using nlohmann::json;
using testing::HasSubstr;

// `arguments` may have quotes.
Ended run(const Program& program, const std::string& arguments) {
  return program.shell("\"$P\" " + arguments);
}

TEST(Requirements, ThatAreMetChangeNothing) {
  const Program program;
  const Ended ended =
      run(program,
          "test --seed 1 --time-limit 5 --no-swarm --require 'p99 < 1m, throughput > 1' --require "
          "'errors(read) < 100%'" +
              kResultFiles);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const json results = json::parse(slurp(program.latest("results.json")));
  ASSERT_EQ(results.at("requirements").size(), 3U);
  EXPECT_EQ(results["requirements"][1]["requirement"], "throughput > 1");
  EXPECT_EQ(results["requirements"][1]["met"], true);
  EXPECT_GT(results.at("performance").at("all").at("latency_ms").at("p99"), 0);
  EXPECT_GT(results["performance"]["functions"]["write"]["throughput"], 0);
  EXPECT_THAT(slurp(program.path("out.xml")), HasSubstr("<testcase name=\"p99 &lt; 1m\""));
  const Ended again = program.shell(line_after(ended.out, "repeat").replace(0, 11, "\"$P\""));
  EXPECT_EQ(again.code, 0) << again.err;
  EXPECT_EQ(json::parse(slurp(program.latest("results.json"))).at("requirements").size(), 3U);
}

TEST(Requirements, ThoseOfAScheduleAreMeasuredButShrinkDropsThem) {
  const Program program;
  std::filesystem::create_directory(program.path("tests"));
  for (const auto& [limit, code] : {std::pair("1us", 3), {"1m", 0}}) {
    program.write("tests/s.jsonl", R"({"faultline":"schedule","requirements":["max < )" +
                                       std::string(limit) +
                                       "\"]}\n[1000000000,0,\"invoke\",\"write\",0,1]\n");
    EXPECT_EQ(program.run("test --schedule tests/s.jsonl").code, code);
    EXPECT_EQ(program.run("test --schedule tests/s.jsonl --test-count 3").code, code);
    EXPECT_EQ(program.run("test --schedules tests").code, code);
  }
  const std::string find = "test --bug stale-read --seed 1 --test-count 50 --time-limit 10";
  ASSERT_EQ(run(program, find + " --require 'max < 1us'").code, 1);
  ASSERT_EQ(program.run("shrink --attempts 1").code, 1);
  EXPECT_THAT(slurp(program.latest("schedule.jsonl")),
              testing::AllOf(HasSubstr("stale-read"), testing::Not(HasSubstr("1us"))));
}

TEST(Requirements, OneThatIsNotMetHasAnExitCodeOfItsOwn) {
  const Program program;
  const std::string command = "test --seed 1 --time-limit 5 --require 'p50(write) < 1us'";
  const Ended ended = run(program, command + kResultFiles);
  EXPECT_EQ(ended.code, 3) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nVALID\nREQUIREMENT NOT MET: p50(write) < 1us: "));
  const std::string junit = slurp(program.path("out.xml"));
  EXPECT_THAT(junit, HasSubstr(" failures=\"1\" errors=\"0\""));
  EXPECT_THAT(junit, HasSubstr("<failure type=\"requirement\" message=\"p50(write) &lt; 1us: "));
  EXPECT_THAT(slurp(program.path("out.md")), HasSubstr("requirement not met"));
  EXPECT_EQ(json::parse(slurp(program.latest("results.json"))).at("verdict"), "valid");
  EXPECT_EQ(run(program, "analyze").code, 3) << "the plan of the run has it";
  EXPECT_EQ(run(program, "test --seed 1 --bug stale-read --require 'max < 1us'").code, 1)
      << "a violation is worse";
}

TEST(Requirements, ACampaignCountsTheRunsThatDoNotMeetThem) {
  const Program program;
  const Ended ended =
      run(program,
          "campaign --seeds 1-3 --time-limit 5 --dir c --require 'p50 < 1us' --require 'max < 1h'" +
              kResultFiles);
  EXPECT_EQ(ended.code, 3) << ended.out << ended.err;
  EXPECT_THAT(ended.out,
              HasSubstr("\nVALID: all 3 runs\nREQUIREMENT NOT MET: p50 < 1us in 3 runs"));
  EXPECT_THAT(slurp(program.path("out.xml")), HasSubstr(" failures=\"3\" errors=\"0\""));
  EXPECT_TRUE(std::filesystem::exists(program.path("c/runs/seed-2/latest/report.html")))
      << "what fails is kept";
  const Ended merged = run(program, "campaign merge c --json");
  EXPECT_EQ(merged.code, 3);
  const json summary =
      json::parse(merged.out.substr(merged.out.rfind("{\"summary\""))).at("summary");
  EXPECT_EQ(summary.at("broken-requirements"), 3);
  EXPECT_EQ(summary.at("requirements")[0].at("requirement"), "p50 < 1us");
}

TEST(Requirements, WhatCannotBeMeasuredIsRefused) {
  const Program program;
  const Ended unreadable = run(program, "test --require fast");
  EXPECT_EQ(unreadable.code, 254);
  EXPECT_THAT(unreadable.err,
              HasSubstr("--require 'fast': expected a limit such as 'p99 < 200ms'"));
  const Ended unknown = run(program, "test --require 'p99(wriet) < 1s'");
  EXPECT_EQ(unknown.code, 254);
  EXPECT_THAT(unknown.err,
              HasSubstr("clients of the workload register call no wriet; they call: "));
}

}  // namespace
}  // namespace faultline
