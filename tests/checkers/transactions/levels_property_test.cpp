// Every level that there is, decided for random histories, against brute force over all orders: the
// verdict, every level that the report names, and the evidence. The histories are recorded with and
// without invocations (recordings.hpp).
// FAULTLINE_HISTORIES=100000 looks at more of them, FAULTLINE_SEED=n at others.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/transactions/commit_order.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/initial_values.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "checkers/transactions/words.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/settings.hpp"
#include "tests/checkers/transactions/brute_force.hpp"
#include "tests/checkers/transactions/commit_orders.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/checkers/transactions/recordings.hpp"
#include "tests/checkers/transactions/weak_levels.hpp"

namespace faultline::level_truths {
namespace {

constexpr std::uint64_t kHistories = 2'000;

struct Truth {
  bool (*holds)(const History& history, Respects respects);
  Respects respects;
};

const std::map<std::string_view, Truth>& truths() {
  static const std::map<std::string_view, Truth> all{
      {"read-uncommitted", {is_read_uncommitted, Respects::nothing}},
      {"strong-session-read-uncommitted", {is_read_uncommitted, Respects::processes}},
      {"strong-read-uncommitted", {is_read_uncommitted, Respects::real_time}},
      {"read-committed", {is_read_committed, Respects::nothing}},
      {"strong-session-read-committed", {is_read_committed, Respects::processes}},
      {"strong-read-committed", {is_read_committed, Respects::real_time}},
      {"monotonic-atomic-view", {is_monotonic_atomic_view, Respects::nothing}},
      {"read-atomic", {is_read_atomic, Respects::nothing}},
      {"strong-session-read-atomic", {is_read_atomic, Respects::processes}},
      {"causal", {is_causal, Respects::processes}},
      {"cursor-stability", {is_cursor_stable, Respects::nothing}},
      {"consistent-view", {is_consistent_view, Respects::nothing}},
      {"snapshot-isolation", {is_snapshot_isolated, Respects::nothing}},
      {"strong-session-snapshot-isolation", {is_snapshot_isolated, Respects::processes}},
      {"strong-snapshot-isolation", {is_snapshot_isolated, Respects::real_time}},
      {"repeatable-read", {is_serializable, Respects::nothing}},
      {"serializable", {is_serializable, Respects::nothing}},
      {"strong-session-serializable", {is_serializable, Respects::processes}},
      {"strict-serializable", {is_serializable, Respects::real_time}},
  };
  return all;
}

// Some transaction that was ok read something, and all that was read is of keys that are written:
// otherwise there is nothing to judge by.
bool tells_something(const History& history) {
  std::set<Value> written;
  std::set<Value> read;
  bool has_read = false;
  for (const Op& op : history) {
    for (const Value& step : op.value.items()) {
      const bool reads = step.list()[0].text() == "r";
      has_read = has_read || (reads && op.type == OpType::ok);
      if (!reads) written.insert(step.list()[1]);
      if (reads && !step.list()[2].items().empty()) read.insert(step.list()[1]);
    }
  }
  return has_read && std::ranges::includes(written, read);
}

RandomTransactionShape shape_of(Rng& rng) {
  RandomTransactionShape shape = random_shape(rng);
  shape.transactions = static_cast<int>(rng.between(1, 8));
  shape.lists = rng.chance(1, 2);
  shape.repeated_percent = 0;  // nobody could tell whose write was read
  return shape;
}

// Compares what is said about one recording with brute force.
class Comparison {
 public:
  explicit Comparison(Recording recording)
      : recording_(std::move(recording)), encoded_(*transactions::encode(recording_.ops)) {
    transactions::join_processes(recording_.ops, recording_.clients, encoded_);
    if (recording_.initial.is_integer()) {
      transactions::set_initial_values(recording_.initial, encoded_);
    }
  }

  bool holds(std::string_view level) {
    const auto [known, is_new] = known_.try_emplace(std::string(level));
    const Truth& truth = truths().at(level);
    if (is_new) known->second = truth.holds(recording_.meaning, truth.respects);
    return known->second;
  }

  void expect_report(const transactions::Level& level) {
    const Report report = transactions::judge(encoded_, level);
    EXPECT_EQ(report.verdict, holds(level.name) ? Verdict::valid : Verdict::invalid)
        << report.reason;
    for (const auto& [fact, names] : report.facts) {
      EXPECT_NE(fact, "undecided");
      if (fact != "holds" && fact != "ruled_out") continue;
      for (const Value& name : names.list()) {
        EXPECT_EQ(holds(name.text()), fact == "holds") << fact << " " << name.text();
      }
    }
    const auto visibility = transactions::visibility_of(level);
    EXPECT_TRUE(report.evidence || (report.verdict == Verdict::valid && !visibility));
    if (report.evidence) expect_proof(report.evidence->parts.at(0), Proof::holds);
    if (visibility) expect_commit_order(level, *visibility);
  }

  std::string text() const { return print(recording_.ops); }

 private:
  void expect_proof(const Evidence::Part& part, Proof proof) const {
    const Evidence evidence{
        std::string(transactions::name_of(encoded_.object)), recording_.initial, false, {part}};
    const Verification found =
        transactions::verify_transactions(recording_.ops, evidence, recording_.clients).at(0);
    EXPECT_EQ(found.proof, proof) << found.what;
  }

  // Long histories are decided in this way, without a search for cycles before it.
  void expect_commit_order(const transactions::Level& level, transactions::Visibility visibility) {
    const transactions::Analysis analysis = transactions::analyze_reads(encoded_);
    Evidence::Part part{.verdict = Verdict::valid, .level = std::string(level.name)};
    for (std::uint32_t t = 0; t < encoded_.all.size(); ++t) {
      if (analysis.writers.is_committed[t] != 0)
        part.linearization.push_back(encoded_.all[t].event);
    }
    if (!holds(level.name)) expect_proof(part, Proof::fails);
    for (const transactions::Anomaly& anomaly : analysis.anomalies) {
      if (level.forbids_anomaly(anomaly.fault, anomaly.extent)) return;
    }
    const Limits limits;
    const Watch watch;
    transactions::Budget budget(limits, watch);
    const auto found = transactions::find_commit_order(encoded_, analysis, visibility, budget);
    EXPECT_EQ(!found.anomaly, holds(level.name));
    part.linearization.clear();
    for (const std::uint32_t t : found.order) part.linearization.push_back(encoded_.all[t].event);
    if (found.anomaly) {
      EXPECT_TRUE(level.forbids_anomaly(found.anomaly->fault, found.anomaly->extent));
      part.verdict = Verdict::invalid;
      part.anomaly = transactions::explain(encoded_, analysis, *found.anomaly);
    }
    expect_proof(part, Proof::holds);
  }

  const Recording recording_;
  Transactions encoded_;
  std::map<std::string, bool> known_;
};

enum class Compared : std::uint8_t { all_levels, with_revisions, weak_levels };

Recording random_history(Compared compared, Rng& rng) {
  while (true) {
    RandomTransactionShape shape = shape_of(rng);
    const bool has_views = rng.chance(compared == Compared::weak_levels ? 3 : 1, 5);
    if (has_views) shape.transactions = static_cast<int>(rng.between(4, 7));
    if (has_views) shape.keys = static_cast<int>(rng.between(2, 4));
    History history = has_views ? random_views(shape, rng) : random_transactions(shape, rng);
    if (compared == Compared::with_revisions || rng.chance(1, 10)) add_revisions(history, rng);
    if (tells_something(history)) return random_recording(history, shape.lists, rng);
  }
}

void compare_with_brute_force(std::string_view name, Compared compared, std::uint64_t histories) {
  const Rng root = Rng(seed()).split(name);
  std::map<std::string_view, std::uint64_t> allowed;
  const std::uint64_t count = histories_per_model(histories);
  for (std::uint64_t i = 0; i < count; ++i) {
    Rng rng = root.split(i);
    Comparison comparison(random_history(compared, rng));
    for (const transactions::Level& level : transactions::levels()) {
      if (compared == Compared::weak_levels && !transactions::visibility_of(level)) continue;
      comparison.expect_report(level);
      ASSERT_FALSE(testing::Test::HasFailure())
          << level.name << ", history " << i << " of FAULTLINE_SEED=" << seed() << "\n"
          << comparison.text();
      allowed[level.name] += comparison.holds(level.name) ? 1 : 0;
    }
  }
  for (const auto& [level, valid] : allowed) {
    EXPECT_TRUE(valid > 0 && valid < count) << level;
    testing::Test::RecordProperty(std::string(level), std::to_string(valid));
  }
}

TEST(TransactionLevels, AreDecidedAsByBruteForce) {
  compare_with_brute_force("levels of transactions", Compared::all_levels, kHistories);
}

// Only orders that agree with the revisions count.
TEST(TransactionLevels, AreDecidedByRevisionsAsByBruteForce) {
  compare_with_brute_force("levels with revisions", Compared::with_revisions, kHistories);
}

TEST(TransactionLevels, TheWeakOnesAreDecidedAsByBruteForce) {
  compare_with_brute_force("weak levels of transactions", Compared::weak_levels, 2 * kHistories);
}

}  // namespace
}  // namespace faultline::level_truths
