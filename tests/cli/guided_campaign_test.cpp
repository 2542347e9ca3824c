// faultline campaign --guided, and the corpus that it learns from.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/cli/plan_flags.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/search/sources/corpus.hpp"
#include "tests/cli/program.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

const std::string kGuided = "campaign --guided --time-limit 10 ";

Corpus::Entry entry_of(std::uint64_t seed) {
  TestPlan plan = cli::plan_of("test --nodes 3 --seed " + std::to_string(seed));
  plan.branches = {{5 * kSecond + 1000, 3, 99}};
  return {"test --nodes 3", {plan, {{0xfedcba9876543210U, 7 * kSecond, 4}, {seed, kSecond, 1}}}};
}

TEST(Corpus, WhatOneKeepsAnotherReads) {
  const Program program;
  Corpus one(program.path("corpus"), cli::plan_of);
  Corpus other(program.path("corpus"), cli::plan_of);
  one.add(entry_of(1));
  one.add(entry_of(1));
  ASSERT_THAT(other.take_new(), SizeIs(1));
  EXPECT_THAT(other.take_new(), IsEmpty());
  one.add(entry_of(2));
  const auto entries = other.take_new();
  ASSERT_THAT(entries, SizeIs(1));
  EXPECT_EQ(entries[0].options, entry_of(2).options);
  EXPECT_EQ(entries[0].run.plan, entry_of(2).run.plan);
  EXPECT_EQ(entries[0].run.first, entry_of(2).run.first);
  EXPECT_THAT(one.take_new(), IsEmpty());  // its own
  EXPECT_THAT(other.take_complaints(), IsEmpty());
}

TEST(Corpus, LeavesOutWhatIsTornOrNone) {
  const Program program;
  Corpus(program.path("corpus"), cli::plan_of).add(entry_of(1));
  const fs::path good = fs::directory_iterator(program.path("corpus"))->path();
  const std::string text = slurp(good);
  program.write("corpus/torn.json", text.substr(0, text.size() / 2));
  program.write("corpus/empty.json", "");
  program.write("corpus/binary.json", std::string("\0\xff\x1b[2J", 6));
  program.write("corpus/other.json", R"({"faultline":"campaign"})");
  program.write("corpus/mad.json", R"({"faultline":"guided-run","version":1,"options":"",)"
                                   R"("test":"test --nodes 0 --target ../..","reached":[]})");
  program.write("corpus/negative.json",
                R"({"faultline":"guided-run","version":1,"options":"","test":"test",)"
                R"("reached":[["1",-5,1]]})");
  program.write("corpus/late.json",
                R"({"faultline":"guided-run","version":1,"options":"","test":"test",)"
                R"("reached":[["1",9223372036854775807,1]]})");
  const std::string deep(1'000'000, '[');
  program.write("corpus/deep.json", R"({"faultline":"guided-run","version":1,"options":)" + deep +
                                        std::string(deep.size(), ']') + "}");
  program.write("corpus/0123.json.77.tmp", "somebody was killed here");
  fs::create_directory(program.path("corpus/folder.json"));
  fs::create_symlink("/dev/zero", program.path("corpus/endless.json"));
  Corpus corpus(program.path("corpus"), cli::plan_of);
  EXPECT_THAT(corpus.take_new(), SizeIs(1));
  EXPECT_THAT(corpus.take_complaints(), SizeIs(10));
}

std::vector<json> runs_in(const fs::path& directory) {
  std::vector<json> runs;
  std::istringstream in(slurp(directory / "campaign.jsonl"));
  std::string line;
  std::getline(in, line);
  while (std::getline(in, line)) {
    json run = json::parse(line);
    for (const char* key : {"seconds", "cpu-seconds", "ended", "kept"}) run.erase(key);
    runs.push_back(std::move(run));
  }
  return runs;
}

// Simulated nodes state no assertions, so the corpus is written here: each run of a campaign with
// these options has reached something of its own after two seconds. `more` is added to each run.
void write_corpus(const Program& program, const std::string& options,
                  const std::string& more = "") {
  program.run("campaign --keep-going --seeds 1-10 --dir first " + options);
  const json header = json::parse(lines_of(slurp(program.path("first/campaign.jsonl"))).front());
  Corpus corpus(program.path("corpus"), cli::plan_of);
  for (const json& run : runs_in(program.path("first"))) {
    const TestPlan plan = cli::plan_of(run.at("repeat").get<std::string>() + more);
    corpus.add({header.at("cells").at(0).at("options"), {plan, {{plan.seed, 2 * kSecond, 0}}}});
  }
}

std::vector<json> branched_runs_in(const fs::path& directory) {
  std::vector<json> runs = runs_in(directory);
  std::erase_if(runs, [](const json& run) {
    return cli::plan_of(run.at("repeat").get<std::string>()).branches.empty();
  });
  return runs;
}

TEST(GuidedCampaign, WithoutAssertionsItHasTheRunsOfAPlainOne) {
  const Program program;
  const Ended ended = program.run(kGuided + "--nemesis point --seeds 1-14 --dir a");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("no node stated an assertion"));
  EXPECT_THAT(branched_runs_in(program.path("a")), IsEmpty());
}

TEST(GuidedCampaign, TheSameSeedsGiveTheSameRuns) {
  const Program program;
  write_corpus(program, "--time-limit 10");
  program.write("corpus/torn.json", "{\"faultline\":\"guided-r");
  const std::string command = kGuided + "--seeds 11-40 --jobs 1 --corpus corpus --dir ";
  const Ended ended = program.run(command + "a");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("10 distinct outcomes reached"));
  EXPECT_THAT(ended.err, HasSubstr("corpus/torn.json: left out: expected a run of a guided"));
  EXPECT_EQ(program.run(command + "b").code, 0);
  EXPECT_EQ(runs_in(program.path("a")), runs_in(program.path("b")));
  EXPECT_GT(branched_runs_in(program.path("a")).size(), 5U);
  EXPECT_FALSE(fs::exists(program.path("a/corpus")));
}

// Such as one that is copied from elsewhere, or written by hand.
TEST(GuidedCampaign, ForeignRunsChangeNothingInWhatIsTested) {
  const Program program;
  write_corpus(program, "--time-limit 10", " --no-agreement --recovery-bound 1000");
  ASSERT_EQ(program.run(kGuided + "--seeds 11-30 --jobs 1 --corpus corpus --dir b").code, 0);
  EXPECT_THAT(slurp(program.path("b/campaign.jsonl")), Not(HasSubstr("--no-agreement")));
}

// Most runs of this corpus had pairs to prefer, which their branches must keep.
TEST(GuidedCampaign, ItsRunsCanBeReplayedAndRepeated) {
  const Program program;
  write_corpus(program, "--time-limit 10 --nemesis point");
  const Ended ended =
      program.run(kGuided + "--nemesis point --keep-all --seeds 11-22 --corpus corpus --dir c");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::vector<json> branched = branched_runs_in(program.path("c"));
  ASSERT_THAT(branched, Not(IsEmpty()));
  const std::string first = slurp(program.path("first/campaign.jsonl"));
  for (const json& run : branched) {
    const std::string repeat = run.at("repeat");
    TestPlan origin = cli::plan_of(repeat);
    origin.branches.clear();
    origin.requested &= ~option_set(&TestPlan::branches);
    EXPECT_THAT(first, HasSubstr(json(repeat_arguments(origin)).dump()));
    const std::string kept = "c/runs/seed-" + run.at("seed").dump() + "/latest";
    EXPECT_EQ(program.run(repeat).code, 0) << repeat;
    EXPECT_EQ(slurp(program.path(kept) / "history.jsonl"), slurp(program.latest("history.jsonl")));
    EXPECT_EQ(program.run("replay --from-schedule " + kept).code, 0) << repeat;
  }
}

TEST(GuidedCampaign, IsForSim) {
  const Program program;
  const Ended ended = program.run("campaign --guided --env local");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("--guided: "));
  EXPECT_THAT(program.run("campaign --corpus c").err, HasSubstr("--corpus: "));
}

}  // namespace
}  // namespace faultline
