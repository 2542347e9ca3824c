#include "harness/search/sweep/coverage.hpp"

#include <gmock/gmock.h>

namespace faultline::sweep::coverage_test {
namespace {

using testing::ElementsAre;

// One scenario with three cases at two points.
struct SweepCoverage : testing::Test {
  void play(Verdict verdict, bool is_gentle = false) {
    records.push_back({.verdict = verdict, .swept = Label{"relay", is_gentle}});
  }
  RunRecord& strike(const char* point, const char* fault, Verdict verdict = Verdict::valid) {
    const Label label{.scenario = "relay",
                      .number = records.size() + 1,
                      .point = point,
                      .fault = fault,
                      .has_struck = true};
    return records.emplace_back(RunRecord{.verdict = verdict,
                                          .kept = std::string(to_string(verdict)),
                                          .cpu_seconds = 2,
                                          .swept = label});
  }
  void try_all() {
    strike("sync log", "kill");
    strike("sync log", "eio");
    strike("send node", "reset");
  }
  Coverage coverage() const { return coverage_of(campaign, records); }

  Campaign campaign{.cells = {{"etcd", ""}},
                    .scopes = {{.scenarios = 1,
                                .hash = "a",
                                .cases = 3,
                                .points = 2,
                                .classes = {{"sync log", {{"kill", 1}, {"eio", 1}}},
                                            {"send node", {{"reset", 1}}}}}}};
  std::vector<RunRecord> records;
};

TEST_F(SweepCoverage, IsCompleteOnlyIfEachCaseHasAVerdictAndNothingWasLeftOut) {
  play(Verdict::valid);
  EXPECT_FALSE(coverage().is_complete());
  try_all();
  EXPECT_TRUE(coverage().is_complete());
  records.back().verdict = Verdict::unknown;
  EXPECT_FALSE(coverage().is_complete());
  records.back().verdict = Verdict::invalid;
  EXPECT_TRUE(coverage().is_complete());
  records.back().swept->unswept = {"rename log"};
  EXPECT_FALSE(coverage().is_complete());
  records.back().swept->unswept.clear();
  campaign.scopes[0].omissions[kUntriedVisits]["sync log"] = 9;
  EXPECT_FALSE(coverage().is_complete());
}

TEST_F(SweepCoverage, AScenarioThatFailsByItselfIsLeftOutOrSweptInAGentlerForm) {
  play(Verdict::invalid);
  try_all();
  EXPECT_THAT(coverage().left_out, ElementsAre("relay"));
  play(Verdict::valid, true);
  EXPECT_THAT(coverage().gentler, ElementsAre("relay"));
  EXPECT_EQ(coverage().scenarios.done, 1U);
  EXPECT_FALSE(coverage().is_complete());
}

TEST_F(SweepCoverage, APointCountsOnlyIfItWasStruckWithAVerdict) {
  strike("send node", "reset").swept->has_struck = false;
  strike("sync log", "kill", Verdict::unknown);
  EXPECT_EQ(coverage().points.done, 0U);
  strike("sync log", "eio");
  EXPECT_EQ(coverage().points.done, 1U);
  EXPECT_EQ(coverage().crashed_classes.done, 0U);
  EXPECT_EQ(coverage().crashed_classes.all, 1U);
}

TEST_F(SweepCoverage, ASquareShowsItsWorstRun) {
  for (const Verdict verdict : {Verdict::valid, Verdict::invalid, Verdict::unknown})
    strike("sync log", "kill", verdict);
  const Square square = coverage().grid.at("sync log").at("kill");
  EXPECT_EQ(square.example, "invalid");
  EXPECT_EQ(square.undecided, 1U);
}

TEST_F(SweepCoverage, AShardHasOnlyItsOwnCasesLeft) {
  strike("sync log", "kill");
  campaign.shard = {0, 2};
  EXPECT_EQ(coverage().left_in_shard, 1U);
  EXPECT_EQ(coverage().cpu_seconds_left(), 2);
  campaign.shard = {1, 2};
  EXPECT_EQ(coverage().left_in_shard, 0U);
}

}  // namespace
}  // namespace faultline::sweep::coverage_test
