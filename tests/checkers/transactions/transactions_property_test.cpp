// The checker of transactions against the slow truth: what it rules out is impossible, and what all
// reads together leave no doubt about is ruled out if it is impossible.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/transactions/analysis.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/initial_values.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "checkers/transactions/words.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/settings.hpp"
#include "tests/checkers/transactions/brute_force.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/checkers/transactions/recordings.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t kTransactionHistories = 10'000;

struct Truth {
  const char* level;
  bool (*holds)(const History& history, Respects respects);
  Respects respects;
};
constexpr Truth kTruths[] = {
    {"strict-serializable", is_serializable, Respects::real_time},
    {"strong-session-serializable", is_serializable, Respects::processes},
    {"serializable", is_serializable, Respects::nothing},
    {"strong-snapshot-isolation", is_snapshot_isolated, Respects::real_time},
    {"strong-session-snapshot-isolation", is_snapshot_isolated, Respects::processes},
    {"snapshot-isolation", is_snapshot_isolated, Respects::nothing},
};

// Every element that an ok transaction appended has been read.
bool tells_all(const History& history) {
  std::set<Value> read;
  std::set<Value> appended;
  for (const Op& op : history) {
    if (op.type != OpType::ok) continue;
    for (const Value& step : op.value.items()) {
      const Value& value = step.list()[2];
      if (step.list()[0].text() == "append") appended.insert(value);
      if (step.list()[0].text() != "r") continue;
      for (const Value& element : value.items()) read.insert(element);
    }
  }
  return std::ranges::includes(read, appended);
}

TEST(Transactions, AgreeWithTheSlowTruth) {
  const Rng root = Rng(seed()).split("transactions");
  std::uint64_t ruled_out = 0;
  std::uint64_t allowed = 0;
  for (std::uint64_t i = 0; i < histories_per_model(kTransactionHistories); ++i) {
    Rng rng = root.split(i);
    const RandomTransactionShape shape = random_shape(rng);
    const History history = random_transactions(shape, rng);
    const auto encoded = transactions::encode(history);
    ASSERT_TRUE(encoded) << encoded.error().what;
    const auto analysis = transactions::analyze(*encoded);
    const bool is_unique = analysis.writers.repeated.empty();
    const bool tells_order = shape.lists && tells_all(history);
    for (const Truth& truth : kTruths) {
      const auto& level = *transactions::find_level(truth.level);
      const auto against = std::ranges::find_if(analysis.anomalies, [&](const auto& anomaly) {
        return level.forbids_anomaly(anomaly.fault, anomaly.extent);
      });
      const bool is_ruled_out = against != analysis.anomalies.end();
      ++(is_ruled_out ? ruled_out : allowed);
      const bool is_exact = is_unique && tells_order;
      if (!is_ruled_out && !is_exact) continue;
      ASSERT_EQ(is_ruled_out, !truth.holds(history, truth.respects))
          << truth.level << ", history " << i << " of FAULTLINE_SEED=" << seed() << "\n"
          << (is_ruled_out ? name_of(against->fault, against->extent) : "no anomaly") << "\n"
          << print(history);
    }
  }
  EXPECT_GT(ruled_out, 0U);
  EXPECT_GT(allowed, 0U);
  RecordProperty("ruled_out", std::to_string(ruled_out));
  RecordProperty("allowed", std::to_string(allowed));
}

// Each anomaly that is found, not only the worst, and each order.
TEST(Transactions, HaveEvidenceThatHolds) {
  const Rng root = Rng(seed()).split("evidence of transactions");
  int orders = 0;
  int anomalies = 0;
  for (std::uint64_t i = 0; i < histories_per_model(kTransactionHistories); ++i) {
    Rng rng = root.split(i);
    const RandomTransactionShape shape = random_shape(rng);
    const Recording recording = random_recording(random_transactions(shape, rng), shape.lists, rng);
    const History& history = recording.ops;
    auto encoded = transactions::encode(history);
    ASSERT_TRUE(encoded) << encoded.error().what;
    transactions::join_processes(history, recording.clients, *encoded);
    transactions::set_initial_values(recording.initial, *encoded);
    const auto analysis = transactions::analyze(*encoded);
    Evidence evidence{.initial = recording.initial};
    evidence.model = transactions::name_of(encoded->object);
    for (const transactions::Anomaly& anomaly : analysis.anomalies) {
      Evidence::Part& part = evidence.parts.emplace_back();
      part.verdict = Verdict::invalid;
      part.anomaly = transactions::explain(*encoded, analysis, anomaly);
      ++anomalies;
    }
    if (analysis.anomalies.empty() && analysis.order && analysis.writers.repeated.empty()) {
      Evidence::Part& part = evidence.parts.emplace_back();
      part.verdict = Verdict::valid;
      for (const auto next : *analysis.order)
        part.linearization.push_back(encoded->all[next].event);
      ++orders;
    }
    for (const Verification& part :
         transactions::verify_transactions(history, evidence, recording.clients)) {
      ASSERT_EQ(part.proof, Proof::holds)
          << part.what << ", history " << i << " of FAULTLINE_SEED=" << seed() << "\n"
          << print(history);
    }
  }
  EXPECT_GT(orders, 0);
  EXPECT_GT(anomalies, 0);
}

}  // namespace
}  // namespace faultline
