// Made-up evidence about transactions is refused, and real evidence is told in the right words.
#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/link_all.hpp"
#include "checkers/transactions/verify.hpp"
#include "checkers/transactions/words.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/scenario.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/checkers/transactions/short_notation.hpp"
#include "tests/effort.hpp"

namespace faultline::evidence_test {
namespace {

using enum Verdict;
using Part = Evidence::Part;
using Step = TransactionAnomaly::Step;
using Events = std::vector<std::size_t>;

Part order(Events events, const char* level = "") {
  return {.verdict = valid, .linearization = std::move(events), .level = level};
}

Part anomaly(const char* name, const Events& events, std::vector<Step> steps = {}) {
  TransactionAnomaly made{name, {}, std::move(steps)};
  for (const std::size_t invoked : events) made.transactions.push_back({invoked, ""});
  return {.verdict = invalid, .anomaly = std::move(made)};
}

void expect_proof(const History& history, const Part& part, const char* phrases) {
  const std::string model(transactions::name_of(transactions::encode(history)->object));
  const Verification found =
      transactions::verify_transactions(history, {model, {}, false, {part}}).at(0);
  const char* proof = found.proof == Proof::holds   ? "proved"
                      : found.proof == Proof::fails ? "fails: "
                                                    : "missing: ";
  expect_phrases(proof + found.what, phrases);
}

TEST(TransactionEvidence, AnOrderHasAllThatCommittedAndExplainsTheirReads) {
  const History history =
      registers().then("wx1").then("rx1").then("rx1").together({{"wy1", -1, OpType::fail}});
  expect_proof(history, order({0, 2, 4}), "proved");
  expect_proof(history, order({0, 2, 4, 1}), "fails|at event 1");
  expect_proof(history, order({0, 2, 4, 6}), "fails|6 failed");
  expect_proof(history, order({2, 0, 4}), "fails|read something else");
  expect_proof(history, order({0, 2}), "fails|4 is missing");
  expect_proof(history, order({0, 4, 2}), "fails|had ended before");
  expect_proof(history, order({0, 4, 2}, "serializable"), "proved");
  expect_proof(history, order({0, 2, 4}, "read-committed"), "fails|no order shows");
  expect_proof(history, order({0, 0, 2, 2, 4}, "snapshot-isolation"), "fails|does not end");
}

TEST(TransactionEvidence, AnOrderRespectsConflictsAndRevisions) {
  const History history = registers().together({{"wx1@1"}, {"wx2@2"}});
  expect_proof(history, order({0, 0, 1, 1}, "snapshot-isolation"), "proved");
  expect_proof(history, order({0, 1, 0, 1}, "snapshot-isolation"), "fails|since it began");
  expect_proof(history, order({1, 0}), "fails|too late for its revision");
}

TEST(TransactionEvidence, FaultsAndFurtherProcessesOfAClientAreUnderstood) {
  const History history = parse_scenario("0 txn [[w x 1]]; 5 txn [[r x nil]]; nemesis kill n1");
  expect_proof(history, order({2, 0, 4}, "serializable"), "fails|at event 4");
  const Evidence evidence{"rw-register", {}, false, {order({2, 0}, "strong-session-serializable")}};
  EXPECT_EQ(transactions::verify_transactions(history, evidence).at(0).proof, Proof::holds);
  EXPECT_EQ(transactions::verify_transactions(history, evidence, {{5, 0}}).at(0).proof,
            Proof::fails);
}

TEST(TransactionEvidence, ThatNoOrderExistsIsRefutedByOne) {
  const char* refuted = "fails: an order explains";
  const History skew = registers().together({{"rx_ wy1"}, {"ry_ wx1"}});
  expect_proof(skew, anomaly("no-order", {0, 1}), "proved");
  expect_proof(skew, anomaly("no-snapshots", {0, 1}), refuted);
  expect_proof(skew, anomaly("no-view", {0, 1}), refuted);
  expect_proof(skew, anomaly("no-order", {0, 2}), "fails|no committed transaction");
  expect_proof(lists().then("ax1 rx1").then("ax2 rx12"), anomaly("no-order", {0, 2}), refuted);
  expect_proof(registers().then("wx1").then("wx2").then("rx2"),
               anomaly("no-order-realtime", {0, 2, 4}), refuted);
  expect_proof(lists().then("ax1").then("ax2").then("rx2"), anomaly("no-order-realtime", {0, 2, 4}),
               "proved");
  Events all;
  for (std::size_t i = 0; i < 65; ++i) all.push_back(2 * i);
  expect_proof(parse_scenario(numbered(65, "0 txn [[w x #]];")), anomaly("no-order", all),
               "missing|too large");
}

TEST(TransactionEvidence, ACycleIsClosedAndEachOfItsStepsHolds) {
  const History history = registers().together({{"rx_ wy1"}, {"ry_ wx1"}, {"wz1"}});
  const Step there{"rw", 0, 1, "x", {}, 1, "there"};
  const Step back{"rw", 1, 0, "y", {}, 1, "back"};
  expect_proof(history, anomaly("G2-item", {0, 1}, {there, back}), "proved");
  expect_proof(history, anomaly("G2-item", {0, 1}), "fails|no step");
  expect_proof(history, anomaly("G2-item", {0, 1}, {there, there}), "fails|not form a cycle");
  expect_proof(history, anomaly("G2-item", {0, 1, 2}, {there, back}), "fails|not form a cycle");
  expect_proof(history, anomaly("G2-item", {0, 1}, {there, {"rw", 1, 0, "y", {}, 7, "other"}}),
               "fails|not hold: other");
  expect_proof(lists().together({{"rx1", -1, OpType::fail}}),
               anomaly("internal", {0}, {{"internal", 0, 0, "x"}}), "fails");
  expect_proof(registers().together({{"wx1 rx1", -1, OpType::info}}),
               anomaly("internal", {0}, {{"internal", 0, 0, "x"}}), "fails");
}

TEST(TransactionEvidence, WitnessesOfRealTimeFollowOneAnother) {
  const auto stale = [](Events witnesses) {
    return anomaly("G-single-item-realtime", {4, 2},
                   {{"rw", 0, 1, "x", 1, 2, "stale", std::move(witnesses)}, {"realtime", 1, 0}});
  };
  const History history = registers().then("wx1").then("wx2").then("rx1");
  expect_proof(history, stale({0, 2}), "proved");
  expect_proof(history, stale({0, 2, 4}), "fails|stale");
  expect_proof(history, stale({4, 2}), "fails|stale");
  expect_proof(registers().then("wx1").then("wx2").then("rx1").then("wx1"), stale({0, 2}),
               "fails|stale");
}

void expect_judged(const History& history, Verdict verdict, const char* phrases,
                   std::string_view level = transactions::kStrictest) {
  const auto checker = transactions::make_transactions(*transactions::find_level(level));
  expect_report(checker->check(history), verdict, phrases);
}

// These are too large for brute force, and have so many blind writes that the search backtracks.
TEST(TransactionEvidence, OfLargerHistoriesHolds) {
  Rng rng(41);
  for (int i = 0; i < scaled(150); ++i) {
    const RandomTransactionShape shape{.lists = i % 6 == 0,
                                       .transactions = 40,
                                       .processes = 10,
                                       .keys = 2 + i % 4,
                                       .crashes_percent = 5,
                                       .stale_percent = 10 * (i % 3)};
    History history = random_transactions(shape, rng);
    if (i % 5 == 1) add_revisions(history, rng);
    for (const char* level : {"snapshot-isolation", "serializable", "strong-session-serializable",
                              "strict-serializable"}) {
      SCOPED_TRACE(std::to_string(i) + " " + level);
      const Report report =
          checked(*transactions::make_transactions(*transactions::find_level(level)), history);
      ASSERT_TRUE(report.verdict != unknown) << report.reason;
      if (!report.evidence) continue;
      const Verification found = transactions::verify_transactions(history, *report.evidence).at(0);
      EXPECT_EQ(found.proof, Proof::holds) << found.what;
      if (report.reason.find("no-order-process") != std::string::npos) {
        expect_phrases(report.text, "order of each process counts");
      }
    }
  }
}

TEST(TransactionReports, EachStepOfACycleIsExplained) {
  expect_judged(lists().together({{"ax1 ay1"}, {"ax2 ay2"}}).then("rx12 ry21"), invalid,
                "and after it came|Each came before itself");
  expect_judged(lists().then("ax1").then("rx_").then("rx1"), invalid, "had ended before");
  expect_judged(lists().then("ax1", 0).then("rx_", 0).then("rx1"), invalid, "to one process, 0");
}

TEST(TransactionReports, ASearchEndsAtItsLimitOfSteps) {
  const History history = registers().together({{"wx1"}, {"wx2"}}).then("rx1").then("rx2");
  const auto& level = *transactions::find_level("strict-serializable");
  expect_report(transactions::judge(*transactions::encode(history), level, {.steps = 0}), unknown,
                "the step limit was reached");
}

TEST(TransactionReports, OtherAnomaliesFollowTheWorstOne) {
  expect_judged(lists().then("ax1").then("rx1"), valid, "!ruled_out|!anomalies");
  expect_judged(lists().then("ax1").then("rx17"), invalid, "nobody wrote|!other_reasons");
  expect_judged(lists().then("ax1 ay1").then("rx17 ry11"), invalid, "other_reasons=|in it twice");
  expect_judged(lists().together({{"rx_ ay1"}, {"ry_ ax1"}}).then("rx1 ry1"), valid,
                "ruled out: ", "snapshot-isolation");
  expect_judged(lists().together({{"ax1", -1, OpType::fail}}), unknown, "no transaction was ok");
}

TEST(TransactionReports, LongListsAndTransactionsAreCutShort) {
  const std::string appends = numbered(40, "[append x #]");
  expect_judged(
      parse_scenario("0 txn [" + appends + "]; 1 txn [[r x [" + numbered(39, "# ") + "]]]"),
      invalid, "[... 35 more ... 36 37 38 39]| more\n|!append 40 to");
}

TEST(TransactionReports, TransactionsAreNamedByTheirLines) {
  const History history = lists().then("ax1").then("rx17");
  const auto& level = *transactions::find_level("serializable");
  const auto judged = [&](const std::vector<std::uint32_t>& lines) {
    return transactions::judge(*transactions::encode(history, lines), level);
  };
  expect_report(judged({1, 2, 3, 4}), invalid, "(lines 3 and 4, process");
  expect_report(judged({1, 1, 2, 2}), invalid, "(line 2, process");
}

TEST(TransactionReports, MalformedMicroOpsAreUnknown) {
  for (const char* value : {"7", "[7]", "[[r]]", "[[7 x 1]]", "[[w x]]", "[[w x 2 3 4]]",
                            "[[append x 2]]", "[[drop x 2]]"}) {
    SCOPED_TRACE(value);
    expect_judged(parse_scenario(std::string("0 txn [[w x 1]]; 0 txn ") + value), unknown,
                  "expected a micro-op such as [w x 1]");
  }
  expect_judged(parse_scenario("nemesis note [[append x 1]]; 0 txn [[:w x 1]]; 0 txn [[:r x 1]]"),
                valid, "rw-register");
  expect_judged(parse_scenario("0 txn [[r x] [r y nil] [r z [1]]]"), unknown, "list-append");
}

TEST(TransactionReports, OnlyTheStrongestLevelsThatHoldAreNamed) {
  expect_judged(lists().then("ax1").then("rx1"), valid, "holds=[\"strict-serializable\"];");
}

TEST(TransactionEvidence, OfAConsistentViewIsAnOrderOfSnapshots) {
  const History history = registers().then("wx1").then("wx2").then("rx1");
  const Report report = checked(
      *transactions::make_transactions(*transactions::find_level("consistent-view")), history);
  ASSERT_TRUE(report.evidence);
  expect_proof(history, report.evidence->parts.at(0), "proved");
}

TEST(TransactionHubs, LeadFromEachTransactionToAllOthersWithFewEdges) {
  constexpr std::uint32_t kCount = 30;
  std::vector<std::uint32_t> from;
  std::vector<std::uint32_t> to;
  for (std::uint32_t i = 0; i < kCount; ++i) {
    from.push_back(i);
    if (i % 3 != 0) to.push_back(i);
  }
  transactions::Edges edges(kCount);
  transactions::link_all(from, to, transactions::kRw, edges);
  EXPECT_LT(edges.all.size(), 5 * kCount);
  for (const std::uint32_t start : from) {
    std::set<std::uint32_t> reached;
    for (std::vector<std::uint32_t> open{start}; !open.empty();) {
      const std::uint32_t node = open.back();
      open.pop_back();
      for (const auto& edge : edges.all) {
        if (edge.from != node) continue;
        if (edge.to < kCount) reached.insert(edge.to);
        if (edge.to >= kCount) open.push_back(edge.to);
      }
    }
    std::set<std::uint32_t> others(to.begin(), to.end());
    others.erase(start);
    EXPECT_EQ(reached, others) << start;
  }
}

TEST(TransactionEvidence, OfSnapshotsKeepsTheRevisionsThatAreKnown) {
  const History history =
      registers().then("wx1@3").then("wx2").then("wx3@1").together({{"ry_ wz1"}, {"rz_ wy1"}});
  const Report report = checked(
      *transactions::make_transactions(*transactions::find_level("snapshot-isolation")), history);
  ASSERT_TRUE(report.evidence);
  expect_proof(history, report.evidence->parts.at(0), "proved");
}

TEST(TransactionEvidence, ARegisterMayHoldAList) {
  const History history = parse_scenario("0 txn [[w x [1 2]]] fail; 1 txn [[r x [1 2]]]");
  expect_proof(history, anomaly("G1a", {2, 0}, {{"G1a", 0, 1, "x", parse_scenario_value("[1 2]")}}),
               "proved");
}

TEST(TransactionEvidence, ThatNoOrderExistsRestsOnRevisionsAndOnKnownWriters) {
  const char* refuted = "fails: an order explains";
  expect_proof(registers().then("wx1@2").then("wx2@1"), anomaly("no-order-realtime", {0, 2}),
               "proved");
  expect_proof(registers().then("wx1").then("wx2").together({{"rx1"}, {"wx1"}}),
               anomaly("no-order-realtime", {0, 2, 4}), refuted);
  expect_proof(lists().then("ax1").then("ax2").then("rx12"), anomaly("no-order", {2, 4}), refuted);
}

TEST(TransactionEvidence, AFracturedReadProvesThatNoViewExists) {
  expect_proof(registers().together({{"wx1 wy1"}, {"rx1 ry_"}}), anomaly("no-view", {0, 1}),
               "proved");
}

TEST(TransactionEvidence, RevisionsOrderOnlyFinalWritesOfUniqueValues) {
  const Part cycle =
      anomaly("G0-realtime", {2, 0}, {{"ww", 0, 1, "x", 1, 2, "revised"}, {"realtime", 1, 0}});
  expect_proof(registers().then("wx2@2").then("wx1@1"), cycle, "proved");
  expect_proof(registers().then("wx2@2").then("wx1@1").then("wx2"), cycle, "fails|revised");
  expect_proof(registers().then("wx2@2 wx3").then("wx1@1"), cycle, "fails|revised");
}

TEST(TransactionEvidence, AClaimAboutOneKeyIgnoresOtherKeys) {
  expect_proof(registers().then("wy1 rx1 wx1"),
               anomaly("future-read", {0}, {{"future-read", 0, 0, "x", 1}}), "proved");
  expect_proof(lists().then("ax1 ay5 ax2").then("rx21"),
               anomaly("misordered-appends", {0}, {{"misordered-appends", 0, 0, "x", 1}}),
               "proved");
}

TEST(TransactionEvidence, AReadWithoutAResultContradictsNothing) {
  expect_proof(parse_scenario("0 txn [[w x 1] [r x]]"),
               anomaly("internal", {0}, {{"internal", 0, 0, "x"}}), "fails");
}

TEST(TransactionEvidence, NilAndTheEmptyListAreOneVersion) {
  expect_proof(parse_scenario("0 txn [[r x nil] [append x 1]]; 1 txn [[r x []] [append x 2]]"),
               anomaly("lost-update", {0, 2}, {{"lost-update", 0, 1, "x"}}), "proved");
}

TEST(TransactionEvidence, AnIntermediateVersionOfARegisterMayBeAList) {
  const History history = parse_scenario("0 txn [[w x [1 2]] [w x 3]]; 1 txn [[r x [1 2]]]");
  expect_proof(history, anomaly("G1b", {2, 0}, {{"G1b", 0, 1, "x", parse_scenario_value("[1 2]")}}),
               "proved");
}

TEST(TransactionEvidence, AReadOfARepeatedValueCommitsNeitherWriter) {
  expect_proof(registers().together({{"wx1", -1, OpType::info}, {"wx1"}, {"rx1"}}),
               anomaly("no-order", {0, 2}), "fails|no committed transaction");
}

TEST(TransactionEvidence, MalformedMicroOpsAreLeftOut) {
  const History history = parse_scenario("0 txn [[7 x 1] [w]]; 0 txn [[r x nil]]");
  const Evidence evidence{"rw-register", {}, false, {order({0, 2})}};
  EXPECT_EQ(transactions::verify_transactions(history, evidence).at(0).proof, Proof::holds);
}

TEST(TransactionEvidence, ACompletionWithoutAnInvocationIsATransactionOfItsOwn) {
  expect_proof(registers().then("wx1", 0).end(0, "rx1"), order({0, 2}), "proved");
}

TEST(TransactionEvidence, OfACycleThatIsNotInTheHistoryIsRefused) {
  const History history = registers().together({{"wx1"}, {"wy1"}});
  const Transactions encoded = *transactions::encode(history);
  for (const transactions::Mask mask : {transactions::kWr, transactions::kWwByRealtime}) {
    const TransactionAnomaly told = transactions::explain(
        encoded, transactions::analyze(encoded), {.transactions = {0, 1}, .edges = {mask, mask}});
    EXPECT_EQ(told.steps.at(0).why, "");
    expect_proof(history, {.verdict = invalid, .anomaly = told}, "fails");
  }
}

TEST(TransactionEvidence, IsLeftOutIfTheOrderDoesNotExplainAnAllowedAnomaly) {
  const History history = lists().together({{"ax1", -1, OpType::fail}, {"rx1"}});
  const Report report = checked(
      *transactions::make_transactions(*transactions::find_level("read-uncommitted")), history);
  EXPECT_EQ(report.verdict, valid);
  EXPECT_FALSE(report.evidence);
}

TEST(TransactionReports, AStepIsExplainedByAccessesThatProveIt) {
  expect_judged(
      lists().together({{"ax1 ay1 az2"}, {"ax2 ay2 az1"}, {"ax1"}}).then("rx12 ry12 rz12"), invalid,
      "appended 1 to y, and after it|!appended 1 to x, and after it");
  expect_judged(registers().together({{"wy5 ry_"}, {"wx5 rx_ rz1"}, {"wy1 wx1 wz1"}}), invalid,
                "read x before anything|!read y before anything");
}

TEST(TransactionReports, TheLackOfAnOrderSaysWhetherRealTimeCounts) {
  const History fork =
      registers().together({{"wx1 wy1"}, {"wx2"}, {"wy2"}, {"rx2 ry1"}, {"rx1 ry2"}});
  expect_judged(fork, invalid, "read something else, if real time counts");
  expect_judged(fork, invalid, "read something else\n", "serializable");
}

}  // namespace
}  // namespace faultline::evidence_test
