// Each anomaly: a history that shows it, and one that nearly does.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/transactions/short_notation.hpp"

namespace faultline {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::vector<std::string> fact(const Report& report, std::string_view wanted) {
  std::vector<std::string> names;
  for (const auto& [name, value] : report.facts) {
    if (name != wanted) continue;
    for (const Value& item : value.items()) {
      names.push_back(item.is_text() ? item.text() : item.list().at(0).text());
    }
  }
  return names;
}

Report judged(const History& history, std::string_view level = transactions::kStrictest) {
  return checked(*transactions::make_transactions(*transactions::find_level(level)), history);
}

struct Shown {
  const char* anomaly;
  History shows;
  History nearly;  // nothing is wrong with it
};

void PrintTo(const Shown& shown, std::ostream* out) {
  *out << shown.anomaly;
}

constexpr OpType kFail = OpType::fail;
constexpr OpType kInfo = OpType::info;

std::vector<Shown> cycles() {
  return {
      {"G0", lists().together({{"ax1 ay1"}, {"ax2 ay2"}}).then("rx12 ry21"),
       lists().together({{"ax1 ay1"}, {"ax2 ay2"}}).then("rx12 ry12")},
      {"G0-process", lists().begin(5, "rx21").then("ax1", 0).then("ax2", 0).end(5, "rx21"),
       lists().begin(5, "rx12").then("ax1", 0).then("ax2", 0).end(5, "rx12")},
      {"G0-realtime", lists().begin(5, "rx21").then("ax1").then("ax2").end(5, "rx21"),
       lists().begin(5, "rx21").together({{"ax1"}, {"ax2"}}).end(5, "rx21")},
      {"G1c", lists().together({{"ax1 ry1"}, {"ax2 ay1"}}).then("rx12"),
       lists().together({{"ax1 ry1"}, {"ax2 ay1"}}).then("rx21")},
      {"G1c-process", lists().then("rx1", 0).then("ax1", 0), lists().then("ax1", 0).then("rx1", 0)},
      {"G1c-realtime", lists().then("rx1").then("ax1"), lists().together({{"rx1"}, {"ax1"}})},
      {"G-single-item", lists().together({{"ax1 ay1"}, {"rx1 ry_"}}),
       lists().together({{"ax1 ay1"}, {"rx1 ry1"}})},
      {"G-single-item-process", lists().then("ax1", 0).then("rx_", 0),
       lists().together({{"ax1"}, {"rx_"}})},
      {"G-single-item-realtime", lists().then("ax1").then("rx_"), lists().then("rx_").then("ax1")},
      {"G-nonadjacent-item", lists().together({{"ax1"}, {"ay1"}, {"rx1 ry_"}, {"rx_ ry1"}}),
       lists().together({{"ax1"}, {"ay1"}, {"rx1 ry_"}, {"rx1 ry1"}})},
      {"G-nonadjacent-item-process",
       lists()
           .begin(5, "rx_ ry1")
           .begin(6, "ay1")
           .then("ax1", 0)
           .then("ry_", 0)
           .end(5, "rx_ ry1")
           .end(6, "ay1"),
       lists()
           .begin(5, "rx_ ry1")
           .begin(6, "ay1")
           .then("ax1", 0)
           .then("ry1", 0)
           .end(5, "rx1 ry1")
           .end(6, "ay1")},
      {"G-nonadjacent-item-realtime",
       lists()
           .begin(5, "rx_ ry1")
           .begin(6, "ay1")
           .then("ax1")
           .then("ry_")
           .end(5, "rx_ ry1")
           .end(6, "ay1"),
       lists()
           .begin(5, "rx_ ry1")
           .begin(6, "ay1")
           .together({{"ax1"}, {"ry_"}})
           .end(5, "rx_ ry1")
           .end(6, "ay1")},
      {"G2-item", lists().together({{"rx_ ay1"}, {"ry_ ax1"}}),
       lists().together({{"rx_ ay1"}, {"ry1 ax1"}})},
      {"G2-item-process",
       lists().begin(5, "rx_ ay1").then("ax1", 0).then("ry_", 0).end(5, "rx_ ay1"),
       lists().begin(5, "rx_ ay1").then("ry_", 0).then("ax1", 0).end(5, "rx_ ay1")},
      {"G2-item-realtime", lists().begin(5, "rx_ ay1").then("ax1").then("ry_").end(5, "rx_ ay1"),
       lists().begin(5, "rx_ ay1").together({{"ax1"}, {"ry_"}}).end(5, "rx_ ay1")},
  };
}

std::vector<Shown> single_reads() {
  return {
      {"G1a", lists().together({{"ax1", -1, kFail}, {"rx1"}}),
       lists().together({{"ax1", -1, kInfo}, {"rx1"}})},
      {"G1b", lists().together({{"ax1 ax2"}, {"rx1"}}), lists().together({{"ax1 ax2"}, {"rx12"}})},
      {"dirty-update", lists().together({{"ax1", -1, kFail}, {"ax2"}}).then("rx12"),
       lists().together({{"ax1", -1, kInfo}, {"ax2"}}).then("rx12")},
      {"lost-update", lists().together({{"rx_ ax1"}, {"rx_ ax2"}}),
       lists().together({{"rx_ ax1"}, {"rx1 ax2"}})},
      {"internal", lists().then("ax1 rx_"), lists().then("ax1 rx1")},
      {"future-read", lists().then("rx1 ax1"), lists().then("rx_ ax1")},
      {"duplicate-elements", lists().then("ax1").then("rx11"), lists().then("ax1").then("rx1")},
      {"incompatible-order", lists().together({{"ax1"}, {"ax2"}, {"rx1"}, {"rx2"}}),
       lists().together({{"ax1"}, {"ax2"}, {"rx1"}, {"rx12"}})},
      {"misordered-appends", lists().then("ax1 ax2").then("rx21"),
       lists().then("ax1 ax2").then("rx12")},
      {"unwritten-read", lists().then("ax2").then("rx21"), lists().then("ax2").then("rx2")},
  };
}

std::vector<Shown> of_registers() {
  return {
      {"G1a", registers().together({{"wx1", -1, kFail}, {"rx1"}}),
       registers().together({{"wx1", -1, kInfo}, {"rx1"}})},
      {"G1b", registers().together({{"wx1 wx2"}, {"rx1"}}),
       registers().together({{"wx1 wx2"}, {"rx2"}})},
      {"G1c", registers().together({{"wx1 ry1"}, {"wy1 rx1"}}),
       registers().together({{"wx1 ry1"}, {"wy1 rx_"}})},
      {"G-single-item", registers().together({{"wx1 wy1"}, {"rx1 ry_"}}),
       registers().together({{"wx1 wy1"}, {"rx1 ry1"}})},
      {"G-single-item-realtime", registers().then("wx1").then("wx2").then("rx1"),
       registers().together({{"wx1"}, {"wx2"}}).then("rx1")},
      {"G-nonadjacent-item", registers().together({{"wx1"}, {"wy1"}, {"rx1 ry_"}, {"rx_ ry1"}}),
       registers().together({{"wx1"}, {"wy1"}, {"rx1 ry_"}, {"rx1 ry1"}})},
      {"G2-item", registers().together({{"rx_ wy1"}, {"ry_ wx1"}}),
       registers().together({{"rx_ wy1"}, {"ry1 wx1"}})},
      {"lost-update", registers().together({{"rx_ wx1"}, {"rx_ wx2"}}),
       registers().together({{"rx_ wx1"}, {"rx1 wx2"}})},
      {"internal", registers().then("wx1 rx_"), registers().then("wx1 rx1")},
      {"internal", registers().then("wx1 wx2 rx1"), registers().then("wx1 wx2 rx2")},
      {"future-read", registers().then("rx1 wx1"), registers().then("rx_ wx1")},
      {"unwritten-read", registers().then("wx2").then("rx1"), registers().then("wx2").then("rx2")},
  };
}

class TransactionAnomalies : public ::testing::TestWithParam<Shown> {};

TEST_P(TransactionAnomalies, AreShownOrNearly) {
  const Report shown = judged(GetParam().shows);
  EXPECT_EQ(shown.verdict, Verdict::invalid);
  EXPECT_THAT(fact(shown, "anomalies"), Contains(GetParam().anomaly)) << shown.text;
  const Report nearly = judged(GetParam().nearly);
  EXPECT_EQ(nearly.verdict, Verdict::valid) << nearly.reason;
  EXPECT_THAT(fact(nearly, "anomalies"), IsEmpty()) << nearly.text;
}

// "G-single-item-realtime" has the kind G-single and the identity realtime.
TEST_P(TransactionAnomalies, HaveTheirNameAsKindAndTheirOrderAsIdentity) {
  std::vector<std::string> names;
  for (const Finding& finding : judged(GetParam().shows).findings) {
    std::string name = finding.kind == "unwritten-value" ? "unwritten-read" : finding.kind;
    if (name == "G-single" || name == "G-nonadjacent") name += "-item";
    names.push_back(finding.identity.empty() ? name : name + "-" + finding.identity);
  }
  EXPECT_THAT(names, Contains(GetParam().anomaly));
}

TEST_P(TransactionAnomalies, HaveEvidenceThatFitsNoValidHistory) {
  const Evidence evidence = judged(GetParam().shows).evidence.value();
  const auto holds = testing::Field(&Verification::proof, Proof::holds);
  EXPECT_THAT(transactions::verify_transactions(GetParam().shows, evidence), Contains(holds));
  EXPECT_THAT(transactions::verify_transactions(GetParam().nearly, evidence),
              testing::Not(Contains(holds)));
}

INSTANTIATE_TEST_SUITE_P(Cycles, TransactionAnomalies, ::testing::ValuesIn(cycles()));
INSTANTIATE_TEST_SUITE_P(SingleReads, TransactionAnomalies, ::testing::ValuesIn(single_reads()));
INSTANTIATE_TEST_SUITE_P(Registers, TransactionAnomalies, ::testing::ValuesIn(of_registers()));

TEST(TransactionLevels, WriteSkewIsAllowedUnderSnapshotIsolation) {
  const History skew = lists().together({{"rx_ ay1"}, {"ry_ ax1"}});
  EXPECT_EQ(judged(skew, "snapshot-isolation").verdict, Verdict::valid);
  EXPECT_EQ(judged(skew, "strong-snapshot-isolation").verdict, Verdict::valid);
  EXPECT_EQ(judged(skew, "serializable").verdict, Verdict::invalid);
  EXPECT_THAT(fact(judged(skew), "holds"), ElementsAre("strong-snapshot-isolation"));
  EXPECT_THAT(fact(judged(skew), "ruled_out"), ElementsAre("repeatable-read"));
}

// A transaction may read a key again and find something else, as under read committed.
TEST(TransactionLevels, EveryReadOfAKeyCounts) {
  const auto verdict = [](const History& history, std::string_view level) {
    return judged(history, level).verdict;
  };
  const History again = registers().together({{"wx1"}, {"rx1 rx_"}});
  EXPECT_EQ(verdict(again, "read-committed"), Verdict::valid);
  EXPECT_EQ(verdict(again, "consistent-view"), Verdict::invalid);
  EXPECT_THAT(fact(judged(again), "anomalies"), Contains("G-single-item"));
  const History too_early = registers().then("rx_ rx1").then("wx1");
  EXPECT_EQ(verdict(too_early, "strong-read-committed"), Verdict::invalid);
  for (const History& ahead :
       std::vector<History>{registers().then("rx1 rx_ wx1"), registers().then("rx1 wx2 rx2 wx1"),
                            lists().then("rx1 rx_ ax1")}) {
    EXPECT_EQ(verdict(ahead, "read-committed"), Verdict::invalid);
    EXPECT_THAT(fact(judged(ahead), "anomalies"), Contains("future-read"));
  }
}

TEST(TransactionLevels, HaveOtherNames) {
  EXPECT_EQ(transactions::find_level("PL-3"), transactions::find_level("serializable"));
  EXPECT_EQ(transactions::find_level("nonsense"), nullptr);
}

TEST(TransactionWords, TellWhyEachCameBeforeTheNext) {
  const Report report = judged(lists().together({{"ax3 ay1"}, {"rx_ ry1"}}));
  EXPECT_THAT(report.text,
              HasSubstr("T1 read x without 3, which T2 appended: so T1 came before T2"));
  EXPECT_THAT(report.text, HasSubstr("T2 appended 1 to y, and T1 read it: so T2 came before T1"));
}

TEST(TransactionWords, RestOnWhatWasReadFirst) {
  const Report report = judged(registers().then("wx1 wy1").then("rx2 rx_ ry_"));
  EXPECT_THAT(report.text, HasSubstr("read y before anything was written to it"));
}

TEST(TransactionDoubts, AreUnknownWithTheirReason) {
  EXPECT_EQ(judged(lists().together({{"ax1", -1, kFail}})).verdict, Verdict::unknown);
  EXPECT_EQ(judged(lists().then("ax1")).verdict, Verdict::unknown);
  EXPECT_EQ(judged(lists().then("rx1")).verdict, Verdict::unknown);  // it was there before
  const Report twice = judged(registers().together({{"wx1"}, {"wx1"}}).then("rx1"));
  EXPECT_EQ(twice.verdict, Verdict::unknown);
  EXPECT_THAT(twice.reason, HasSubstr("more than once"));
  const Report nil = judged(registers().then("wx1").then("wx_").then("rx_"));
  EXPECT_EQ(nil.verdict, Verdict::unknown);
  EXPECT_THAT(nil.reason, HasSubstr("a write of nil"));
}

// All of these are what one transaction after the other does.
TEST(TransactionDoubts, ValuesThatAreWrittenTwiceShowNoAnomaly) {
  for (const History& history : std::vector<History>{
           registers().then("wx1").then("rx1 wx1"),
           registers().then("wx1").then("rx1 wx2").then("wx1").then("rx1 wx3"),
           registers().then("wx1").then("rx1").then("wx2").then("wx1").then("rx1"),
           registers().then("wx1").then("rx1 wy1").then("wx2 wy2").then("wx1").then("rx1 ry2"),
           lists().then("ax1").then("rx1 ax1").then("rx11"),
           lists().then("ax1").then("ax2 ax1").then("rx121"),
           lists().then("ax1").then("ax2").then("ax1 ax3").then("rx1213"),
       }) {
    const Report report = judged(history);
    EXPECT_EQ(report.verdict, Verdict::unknown) << report.text;
    EXPECT_THAT(fact(report, "anomalies"), IsEmpty()) << report.text;
  }
}

}  // namespace
}  // namespace faultline
