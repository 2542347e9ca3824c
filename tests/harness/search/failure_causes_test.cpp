#include "harness/search/campaign/failure_causes.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "harness/verdict/text_pattern.hpp"

namespace faultline {
namespace {

TEST(PatternOf, LeavesOutWhatDiffersFromRunToRun) {
  for (const auto& [a, b] :
       {std::pair("key 0: a read returned 9; a later read returned nil",
                  "key 31: a read returned 7; a later read returned 4"),
        std::pair("key 3: 11 was added, but in the end process 1 did not read it",
                  "key 4: 204 was added, but in the end process 12 did not read it"),
        std::pair("a read returned [1 2 3]", "a read returned [4 7]"),
        std::pair("n2 exited with status 1 at 3.1 s: KeyError: 'a'",
                  "n1 exited with status 1 at 12.0 s: KeyError: 'key b'")}) {
    EXPECT_EQ(pattern_of(a), pattern_of(b));
  }
  EXPECT_EQ(pattern_of("key 0: a read returned 9"), "key #: a read returned #");
}

TEST(PatternOf, KeepsWhatTellsOneFailureFromAnother) {
  for (const auto& [a, b] : {std::pair("key 0: a read returned 9", "key 0: a write returned 9"),
                             std::pair("n1 panicked at src/log.rs:2:5: no entry",
                                       "n1 panicked at src/log.rs:9:5: no entry"),
                             std::pair("n1 terminate called, 'std::out_of_range'",
                                       "n1 terminate called, 'std::bad_alloc'"),
                             std::pair("it can't be: a", "it can't be: b, can't it")}) {
    EXPECT_NE(pattern_of(a), pattern_of(b));
  }
}

TEST(CausesOf, AKnownBugHidesNoOtherFailure) {
  Campaign campaign;
  campaign.cells = {{"kv register", "test"}};
  const RunFailure crash{"crashes", "node-crashed", "panic: a", "it crashed", "", ""};
  const RunFailure other{"crashes", "node-crashed", "panic: b", "it crashed", "", ""};
  const RunFailure down{"health", "node-down", "panic: a", "it is down", "", "", "", {"#1"}};
  const RunFailure symptom{"recovery", "no-recovery", "", "it is late", "", "", "", {"#2"}};
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < 3; ++i) {
    records.push_back({.number = i, .seed = i, .verdict = Verdict::invalid, .failures = {{crash}}});
  }
  records[0].failures.all.front().known_bugs = {"#1"};
  records[0].failures.all.push_back(other);
  records[1].failures.all.push_back(down);
  records[2].failures.all.push_back(symptom);
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 2U);
  EXPECT_EQ(causes[0].known_bug_lines(),
            (std::vector<std::string>{"2 of 3 runs may be #1",
                                      "1 of 3 runs may be a new bug; see seed 2"}));
  EXPECT_TRUE(causes[1].known_bug_lines().empty());
}

TEST(CausesOf, FailuresWithOneShortCauseAreOneGroupUnlessBothAreCrashes) {
  Campaign campaign;
  campaign.cells = {{"kv api", "test"}};
  const auto groups = [&campaign](const char* kind, const char* second_cause) {
    std::vector<RunRecord> records;
    for (const auto& [identity, cause] : {std::pair("a", "kill"), std::pair("b", second_cause)}) {
      records.push_back({.number = records.size(),
                         .verdict = Verdict::invalid,
                         .failures = {{{"check", kind, identity, "why", identity, ""}}}});
      records.back().short_test =
          ShortTest{"", "", std::string("check: ") + kind + ": " + identity, cause, "", {}};
    }
    return causes_of(campaign, records).size();
  };
  EXPECT_EQ(groups("different-answers", "kill"), 1U);
  EXPECT_EQ(groups("different-answers", "pause"), 2U);
  EXPECT_EQ(groups("node-crashed", "kill"), 2U);
}

std::vector<RunRecord> runs_with_fields(const std::vector<std::string>& fields) {
  std::vector<RunRecord> records;
  records.reserve(fields.size());
  for (const std::string& field : fields) {
    records.push_back({.number = records.size(),
                       .verdict = Verdict::invalid,
                       .failures = {{{"api", "different-answers", field, "why", field, ""}}}});
  }
  return records;
}

TEST(CausesOf, TheFindingsOfOneShortTestAreOneGroup) {
  Campaign campaign;
  campaign.cells = {{"kv api", "test"}};
  std::vector<RunRecord> records = runs_with_fields({"a", "b", "c", "d"});
  const std::string prefix = "api: different-answers: ";
  records[3].short_test = ShortTest{"", "", prefix + "d", "kill", "", {}};
  records[3].short_test->findings = {prefix + "a", prefix + "c"};
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 2U);
  EXPECT_EQ(causes[0].runs, 3U);
  EXPECT_EQ(causes[1].line, "b");
}

TEST(CausesOf, GroupsAreJoinedOnlyIfAllTheirRunsFitOneKnownBug) {
  Campaign campaign;
  campaign.cells = {{"kv api", "test"}};
  std::vector<RunRecord> records = runs_with_fields({"a", "b", "c", "c", "d", "e"});
  for (const std::size_t run : {0UL, 1UL, 2UL}) records[run].failures.all[0].known_bugs = {"#1"};
  records[4].failures.all[0].known_bugs = {"#1", "#2"};
  records[5].failures.all[0].known_bugs = {"#2"};
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 4U);
  EXPECT_EQ(causes[0].also, std::vector<std::string>{"b"});
  EXPECT_EQ(causes[1].line, "c");
}

TEST(CausesOf, AnomaliesOfTransactionsInOneCombinationAreOneCause) {
  Campaign campaign;
  campaign.cells = {{"a append", "test"}, {"b append", "test"}};
  std::vector<RunRecord> records;
  for (const char* kind : {"G0", "G1c", "lost-update", "G2-item"}) {
    const RunFailure anomaly{"transactions", kind, "", "why", kind, ""};
    records.push_back(
        {.number = records.size(), .verdict = Verdict::invalid, .failures = {{anomaly}}});
  }
  records.back().cell = 1;
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 2U);
  EXPECT_EQ(causes[0].also, (std::vector<std::string>{"G1c", "lost-update"}));
}

TEST(CausesOf, RunsShareOnlyWhatValidRunsMostlyLack) {
  Campaign campaign;
  campaign.cells = {{"kv register", "test"}};
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < 40; ++i) {
    records.push_back({.number = i, .verdict = i < 4 ? Verdict::invalid : Verdict::valid});
    records.back().dimensions = {{"set snapshots", i < 10 ? "frequent" : "rare"},
                                 {"rate", i < 30 ? "100" : "5"},
                                 {"burst", i < 3 ? "5" : "0"}};
  }
  const std::vector<SharedTrait> shared = causes_of(campaign, records).at(0).shared;
  ASSERT_EQ(shared.size(), 1U);
  EXPECT_EQ(shared[0].text(),
            "--set snapshots: frequent (4 of 4 failing runs, 6 of 36 valid ones)");
}

TEST(CausesOf, AKillAtAPointCountsAsAKill) {
  Campaign campaign;
  campaign.cells = {{"kv register", "test"}};
  const auto shared_if_struck_by = [&campaign](const char* fault) {
    std::vector<RunRecord> records;
    for (std::size_t i = 0; i < 40; ++i) {
      records.push_back({.number = i, .verdict = i < 4 ? Verdict::invalid : Verdict::valid});
      records.back().swept = sweep::Label{.scenario = "a", .fault = fault, .has_struck = true};
      records.back().coverage.nodes = 3;
      records.back().coverage.faults = {{"point", 1}, {"kill", i < 4 ? 1 : 0}};
    }
    return causes_of(campaign, records).at(0).shared;
  };
  EXPECT_EQ(shared_if_struck_by("reset").at(0).value, "kill");
  for (const char* crash : {"kill", "power"}) EXPECT_TRUE(shared_if_struck_by(crash).empty());
}

TEST(CausesOf, GoByKindAndIdentityWhateverTheWords) {
  Campaign campaign;
  campaign.cells = {{"raft register", "test"}};
  std::vector<RunRecord> records;
  const auto add = [&](Verdict verdict, const char* reason, const RunFailures& failures) {
    nlohmann::ordered_json stored = nlohmann::ordered_json::object();
    add_to_json(failures, stored);
    records.push_back({records.size(), 0, 1, verdict, reason, 0, 0, "", ""});
    records.back().failures = *failures_from_json(stored);
  };
  const auto crash = [](const char* identity, const char* reason) {
    return RunFailures{{{"crashes", "node-crashed", identity, reason, "the line", reason}}};
  };
  add(Verdict::invalid, "one wording", crash("panic: a", "one wording"));
  add(Verdict::invalid, "another", crash("panic: a", "another"));
  add(Verdict::invalid, "one wording", crash("panic: b", "one wording"));
  add(Verdict::unknown, "late", {.doubt = "recovery: busy-machine"});
  add(Verdict::unknown, "too late", {.doubt = "recovery: busy-machine"});
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 3U);
  EXPECT_EQ(causes[0].runs, 2U);
  EXPECT_EQ(causes[0].kind, "node-crashed");
  EXPECT_EQ(causes[0].line, "the line");
  EXPECT_EQ(causes[2].runs, 2U);
  EXPECT_EQ(causes[2].first.reason, "late");
}

TEST(CausesOf, OlderRecordsAreCountedByTheirReasons) {
  Campaign campaign;
  campaign.cells = {{"raft register", "test"}, {"raft set", "test --workload set"}};
  std::vector<RunRecord> records;
  const auto add = [&](std::size_t number, Verdict verdict, const char* reason) {
    records.push_back({number, number % 2, number + 10, verdict, reason, 0, 0, "", ""});
  };
  add(7, Verdict::invalid, "key 1: a read returned 9");
  add(2, Verdict::unknown, "out of time after 3 s");
  add(3, Verdict::invalid, "key 5: a read returned 1");
  add(4, Verdict::valid, "");
  add(1, Verdict::invalid, "no operation succeeded");
  const std::vector<FailureCause> causes = causes_of(campaign, records);
  ASSERT_EQ(causes.size(), 3U);
  EXPECT_EQ(causes[0].runs, 2U);
  EXPECT_EQ(causes[0].first.seed, 13U);
  EXPECT_EQ(causes[0].cell, "raft set");
  EXPECT_EQ(causes[1].first.reason, "no operation succeeded");
  EXPECT_EQ(causes[2].verdict, Verdict::unknown);
}

TEST(CausesOf, ARunInWhichSeveralChecksFailedHasAllOfTheirCauses) {
  Campaign campaign;
  campaign.cells = {{"etcd store", "test"}};
  RunRecord first{0, 0, 1, Verdict::invalid, "key 0: a watch lost revision 7", 0, 0, "", ""};
  RunRecord second = first;
  second.number = 1;
  second.reason = "two members differ";
  second.other_reasons = {"key 0: a watch lost revision 9", "key 0: a watch lost revision 10"};
  const std::vector<FailureCause> causes = causes_of(campaign, {first, second});
  ASSERT_EQ(causes.size(), 2U);
  EXPECT_EQ(causes[0].runs, 2U) << "a run counts once for a cause";
  EXPECT_EQ(causes[0].first.number, 0U);
  EXPECT_EQ(causes[1].first.reason, "two members differ");
}

}  // namespace
}  // namespace faultline
