// index.html of a campaign: what stands in it, and when it is written.
#include "harness/search/campaign/pages/campaign_page.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

const std::string kFew = " --no-swarm --time-limit 3 --nemesis partition";

json data_in(const std::string& html) {
  const std::string tag = "<script type=\"application/json\" id=\"run\">";
  const std::size_t begin = html.find(tag);
  if (begin == std::string::npos) return {};
  const std::size_t from = begin + tag.size();
  return json::parse(html.substr(from, html.find("</script>", from) - from));
}

Campaign campaign_of(std::size_t cells, const std::string& seeds) {
  Campaign campaign{"0.1", "build", {}, {}, *SeedSet::parse(seeds), {}, "campaign --seeds 1-2"};
  for (std::size_t i = 0; i < cells; ++i) {
    campaign.cells.push_back({"cell" + std::to_string(i), "test --nodes 3"});
  }
  return campaign;
}

RunRecord record_of(const Campaign& campaign, std::size_t number, Verdict verdict) {
  const CampaignRun run = campaign.run(number);
  RunRecord record{run.number, run.cell, run.seed, verdict, "why", 10, 0.5, "", "test --seed 1"};
  record.ended = 1'767'225'600'000 + static_cast<std::int64_t>(number) * 250;
  record.coverage = {3, {{"read", {8, 1, 1}}}, {{"kill", 2}}};
  return record;
}

TEST(CampaignPage, AddsUpWhatRunsCovered) {
  const Campaign campaign = campaign_of(2, "1-3");
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < 5; ++i) {
    records.push_back(record_of(campaign, i, i == 3 ? Verdict::invalid : Verdict::valid));
  }
  records[0].coverage.faults.clear();
  const json page = data_in(campaign_page({campaign, records, "c"}, "c"));
  EXPECT_EQ(page.at("verdict"), "invalid");
  EXPECT_EQ(page.at("summary").at("missing"), 1);
  EXPECT_EQ(page.at("coverage").at("runs"), 5);
  EXPECT_EQ(page.at("coverage").at("without_faults"), 1);
  EXPECT_EQ(page.at("coverage").at("nodes"), json::parse("[[3,5]]"));
  const json fault = page.at("coverage").at("faults").at(0);
  EXPECT_EQ(fault, json::parse(R"({"name":"kill","times":8,"runs":4,"invalid":1})"));
  EXPECT_EQ(page.at("ops_by_outcome").at(0).at("ok"), 40);
  // Five runs of 0.5 s, one begun every 0.25 s.
  EXPECT_DOUBLE_EQ(page.at("seconds").get<double>(), 1.5);
  ASSERT_EQ(page.at("failures").size(), 1U);
  EXPECT_THAT(page.at("failures").at(0).at("repeat").get<std::string>(),
              HasSubstr("test --seed 1"));
  EXPECT_THAT(page.at("commands").at(0).at(1).get<std::string>(),
              testing::EndsWith("campaign --seeds 1-2 --keep-going --dir c"));
}

TEST(CampaignPage, NamesTheOtherFailuresOfACause) {
  const Campaign campaign = campaign_of(1, "1");
  std::vector<RunRecord> records{record_of(campaign, 0, Verdict::invalid)};
  const std::string crash = "kv set crashes: node-crashed: panic: torn";
  records[0].failures.all = {{"set", "lost-write", "", "why", "kv set set: lost-write"},
                             {"crashes", "node-crashed", "panic: torn", "n1 panicked", crash}};
  const json page = data_in(campaign_page({campaign, records, "c"}, "c"));
  EXPECT_EQ(page.at("causes").at(0).at("also"), json::array({crash}));
}

TEST(CampaignPage, ShowsHowMuchGuidedRunsReached) {
  const Campaign campaign = campaign_of(1, "1-3");
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < 3; ++i) {
    records.push_back(record_of(campaign, i, Verdict::valid));
  }
  EXPECT_EQ(data_in(campaign_page({campaign, records}, "")).at("growth"), json::array());
  records[0].first_reached = 5;
  records[1].first_reached = 0;
  records[2].first_reached = 2;
  const json page = data_in(campaign_page({campaign, records}, ""));
  EXPECT_EQ(page.at("growth"), json::parse("[[1,5],[2,5],[3,7]]"));
}

TEST(CampaignPage, NothingInARunBecomesMarkup) {
  const std::string hostile = "</script><script>alert(1)</script>@SCRIPT@\xff";
  Campaign campaign = campaign_of(1, "1");
  campaign.cells[0] = {hostile, hostile};
  campaign.left_out = {{hostile, hostile}};
  RunRecord record = record_of(campaign, 0, Verdict::invalid);
  record.reason = record.repeat = hostile;
  record.coverage.faults = {{hostile, 1}};
  const std::string html = campaign_page({campaign, {record}, hostile}, "");
  EXPECT_THAT(html, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(data_in(html).at("failures").at(0).at("reason").get<std::string>(),
              HasSubstr("</script><script>alert(1)</script>@SCRIPT@"));
}

TEST(CampaignPage, OfTenThousandSeedsIsSmallAndSoonMade) {
  const Campaign campaign = campaign_of(1, "1-10000");
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < campaign.size(); ++i) {
    records.push_back(record_of(campaign, i, i % 2 == 0 ? Verdict::valid : Verdict::invalid));
  }
  const std::clock_t begin = std::clock();
  const std::string html = campaign_page({campaign, records, "c"}, "c");
  EXPECT_LT(std::clock() - begin, 2 * CLOCKS_PER_SEC) << "it needs 10 ms of processor time";
  EXPECT_LT(html.size(), 500'000U);
  EXPECT_EQ(data_in(html).at("more_failures"), 4800);
}

TEST(CampaignPage, IsThereOfAValidCampaign) {
  const Program program;
  const Ended ended = program.run("campaign --dir c --seeds 1-3" + kFew);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\n  report   c/index.html\n"));
  const json page = data_in(slurp(program.path("c/index.html")));
  EXPECT_EQ(page.at("verdict"), "valid");
  EXPECT_EQ(page.at("summary").at("valid"), 3);
  EXPECT_EQ(page.at("coverage").at("runs"), 3);
  EXPECT_EQ(page.at("coverage").at("faults").at(0).at("name"), "partition");
  const std::string of_cell = page.at("commands_of_cells").at(0);
  const Ended again = program.run(of_cell.substr(of_cell.find("campaign")) + " --dir d");
  EXPECT_EQ(again.code, 0) << of_cell << again.err;
}

TEST(CampaignPage, LeadsToTheReportsOfFailedRuns) {
  const Program program;
  const std::string failing =
      " --no-swarm --bug follower-read --nemesis none --time-limit 20 --seeds 1-2 --keep-going";
  for (const std::string shard : {"0", "1"}) {
    program.run(fmt::format("campaign --dir s{0} --shard {0}/2{1}", shard, failing));
  }
  fs::create_directory(program.path("merged"));
  const Ended merged = program.run("campaign merge s0 s1 --html merged/all.html");
  EXPECT_EQ(merged.code, 1) << merged.err;
  EXPECT_THAT(merged.out, HasSubstr("\n  report   merged/all.html\n"));
  for (const auto& [page, runs] : {std::pair("s0/index.html", 1U), {"merged/all.html", 2U}}) {
    const json failures = data_in(slurp(program.path(page))).at("failures");
    ASSERT_EQ(failures.size(), runs) << page;
    for (const json& run : failures) {
      const std::string link = run.at("link");
      EXPECT_TRUE(fs::exists(program.path(page).parent_path() / link)) << link;
      EXPECT_TRUE(link.ends_with("/report.html")) << link;
    }
  }
}

// Of before there was such a page, or anything to fill it with.
TEST(CampaignPage, IsMadeOfCampaignsStoredEarlier) {
  const Program program;
  program.run("campaign --dir c --seeds 1-2" + kFew);
  std::string journal;
  std::istringstream lines(slurp(program.path("c/campaign.jsonl")));
  for (std::string line; std::getline(lines, line);) {
    nlohmann::ordered_json old = nlohmann::ordered_json::parse(line);
    for (const char* field : {"command", "ended", "coverage"}) old.erase(field);
    journal += old.dump() + "\n";
  }
  program.write("c/campaign.jsonl", journal);
  fs::remove(program.path("c/index.html"));
  const Ended ended = program.run("report c");
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_EQ(ended.out, "c/index.html\n");
  const json page = data_in(slurp(program.path("c/index.html")));
  EXPECT_EQ(page.at("summary").at("valid"), 2);
  EXPECT_EQ(page.at("coverage").at("runs"), 0);
  EXPECT_EQ(page.at("seconds"), 0);
}

TEST(CampaignPage, IsLeftByACampaignThatIsKilled) {
  const Program program;
  const std::string command = "campaign --dir c --seeds 1-1000 --jobs 2" + kFew;
  const fs::path page = program.path("c/index.html");
  program.run_and_kill(command, [&] { return fs::exists(page); });
  const json left = data_in(slurp(page));
  EXPECT_EQ(left.at("verdict"), "unknown");
  EXPECT_THAT(left.at("caution").get<std::string>(), HasSubstr(" had not taken place when"));
  EXPECT_THAT(left.at("commands").at(0).at(1).get<std::string>(), testing::EndsWith(" --dir c"));
}

TEST(CampaignPage, ReplacesNothingButAnOlderPage) {
  const Program program;
  fs::create_directory(program.path("c"));
  program.write("c/index.html", "<h1>mine</h1>\n");
  const Ended ended = program.run("campaign --dir c --seeds 1" + kFew);
  EXPECT_EQ(ended.code, 0) << "a verdict needs no page";
  EXPECT_THAT(ended.err, HasSubstr("warning: no report: c/index.html: it exists"));
  EXPECT_THAT(ended.out, Not(HasSubstr("index.html")));
  EXPECT_EQ(slurp(program.path("c/index.html")), "<h1>mine</h1>\n");
  EXPECT_THAT(refusal_in(program.run("campaign merge c --html c/index.html")),
              HasSubstr("c/index.html: it exists and is not a report"));
}

}  // namespace
}  // namespace faultline
