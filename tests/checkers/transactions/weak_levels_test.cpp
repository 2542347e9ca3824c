// Monotonic atomic view, read atomic and causal consistency: their anomalies, and their evidence.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/verify.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/transactions/short_notation.hpp"

namespace faultline::weak_levels_test {
namespace {

using testing::HasSubstr;

constexpr const char* kWeakLevels[] = {"monotonic-atomic-view", "read-atomic",
                                       "strong-session-read-atomic", "causal"};
constexpr const char* kWeakAnomalies[] = {"non-monotonic-read", "fractured-read",
                                          "fractured-read-process", "causality-violation"};

Report judged(const History& history, std::string_view level) {
  return checked(*transactions::make_transactions(*transactions::find_level(level)), history);
}

Proof proof_of(const History& history, const Evidence& evidence) {
  return transactions::verify_transactions(history, evidence).at(0).proof;
}

// Each history breaks the level of this number, and keeps the one before it.
std::vector<std::pair<std::size_t, History>> first_violations() {
  return {
      {0, registers().then("wx1 wy1").then("rx1 ry_")},
      {0, lists().then("ax1 ay1").then("ax2").then("rx12 ry_")},
      {1, registers().then("wx1 wy1").then("ry_ rx1")},
      {1, registers().then("wx1 wy1").then("wx2 wy2").then("rx2 ry1")},
      {1, lists().then("ax1 ay1").then("ax2").then("ry_ rx12")},
      {2, registers().then("wx1", 0).then("wx2", 0).then("rx1", 0)},
      {2, lists().then("ax1", 0).then("ay1", 0).then("rx_", 0)},
      {3, registers().then("wx1").then("rx1 wx2", 0).then("wy1", 0).then("ry1 rx1")},
      {3, lists().then("ax1").then("rx1 ay1").then("ay2").then("ry12 rx_")},
  };
}

TEST(WeakLevels, EachHasItsAnomalyAndEvidenceThatHolds) {
  for (const auto& [broken, history] : first_violations()) {
    for (std::size_t i = 0; i < std::size(kWeakLevels); ++i) {
      const Report report = judged(history, kWeakLevels[i]);
      SCOPED_TRACE(report.text);
      EXPECT_EQ(report.verdict, i < broken ? Verdict::valid : Verdict::invalid) << kWeakLevels[i];
      EXPECT_THAT(report.reason, HasSubstr(i < broken ? "" : kWeakAnomalies[i]));
      EXPECT_EQ(proof_of(history, report.evidence.value()), Proof::holds);
    }
  }
}

TEST(WeakLevels, EvidenceProvesNothingAboutAnotherLevel) {
  for (const auto& [broken, history] : first_violations()) {
    if (broken == 0) continue;
    Evidence against = judged(history, kWeakLevels[broken]).evidence.value();
    against.parts.at(0).anomaly->name = kWeakAnomalies[broken - 1];
    EXPECT_EQ(proof_of(history, against), Proof::fails) << broken;
    Evidence order = judged(history, kWeakLevels[broken - 1]).evidence.value();
    order.parts.at(0).level = kWeakLevels[broken];
    EXPECT_EQ(proof_of(history, order), Proof::fails) << broken;
  }
}

TEST(WeakLevels, AnOpenCycleProvesNothing) {
  const History history = registers().then("wx1 wy1").then("wx2 wy2").then("rx2 ry1");
  Evidence evidence = judged(history, "read-atomic").evidence.value();
  evidence.parts.at(0).anomaly->steps.pop_back();
  EXPECT_EQ(proof_of(history, evidence), Proof::fails);
}

TEST(WeakLevels, AllowLostUpdatesAndLongForks) {
  for (const History& history :
       std::vector<History>{registers().then("rx_ wx1").then("rx_ wx2"),
                            lists().then("ax1").then("ay1").then("rx1 ry_").then("rx_ ry1")}) {
    EXPECT_EQ(judged(history, "causal").verdict, Verdict::valid);
    EXPECT_EQ(judged(history, "snapshot-isolation").verdict, Verdict::invalid);
  }
}

TEST(WeakLevels, TheReportFollowsTheChainOfCauses) {
  const History history =
      registers().then("wx1", 1).then("rx1", 0).then("wz1", 0).then("wy1", 0).then("ry1 rx_", 2);
  EXPECT_THAT(judged(history, "causal").text,
              HasSubstr("T2 read x = 1 from T1; T3 follows T2 in process 0; T4 read y = 1 from T3; "
                        "T1 wrote x = 1, but T4 read x = nil\n"));
}

// Two processes take turns at replacing a value, and the last read returns the first one.
TEST(WeakLevels, AVeryStaleReadHasAShortProof) {
  constexpr int kWrites = 30'000;
  History history;
  for (int i = 1; i <= kWrites; ++i) {
    const Value read = i == 1 ? Value() : Value(i == kWrites ? 1 : i - 1);
    Value::List steps{Value::List{"r", "x", read}, Value::List{"w", "x", i}};
    Op& op = history.emplace_back(invocation(Symbol::of("txn"), Value(std::move(steps))));
    op.process = i % 2;
    op.type = OpType::ok;
  }
  const Evidence evidence = judged(history, "causal").evidence.value();
  EXPECT_LE(evidence.parts.at(0).anomaly.value().transactions.size(), 4U);
  EXPECT_EQ(proof_of(history, evidence), Proof::holds);
}

// Each process reads what the one before it wrote, and the last one misses an early write. There
// are more processes than one clock holds, and too many transactions for a search for other
// anomalies.
TEST(WeakLevels, CausesAreFollowedThroughManyProcesses) {
  constexpr int kProcesses = 30'000;
  const auto history_with = [](const Value& last_read) {
    History history;
    for (int i = 0; i < kProcesses; ++i) {
      Value::List steps{Value::List{"w", i, 1}};
      if (i > 0) steps.emplace_back(Value::List{"r", i - 1, 1});
      if (i == kProcesses - 1) steps.emplace_back(Value::List{"r", kProcesses - 100, last_read});
      Op& op = history.emplace_back(invocation(Symbol::of("txn"), Value(std::move(steps))));
      op.process = i;
      op.type = OpType::ok;
    }
    return history;
  };
  EXPECT_EQ(judged(history_with(1), "causal").verdict, Verdict::valid);
  EXPECT_EQ(judged(history_with({}), "read-atomic").verdict, Verdict::valid);
  const Report report = judged(history_with({}), "causal");
  ASSERT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.evidence->parts.at(0).anomaly->transactions.size(), 100U);
  EXPECT_THAT(report.text, HasSubstr("\nruled out: causal, and all stronger levels; other levels"));
}

}  // namespace
}  // namespace faultline::weak_levels_test
