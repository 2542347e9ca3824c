// Histories whose reads leave the order of writes open, so that no single cycle is certain: the
// verdict, its evidence, and the limits of the search.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <ctime>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/checkers/transactions/short_notation.hpp"
#include "tests/checkers/untimed.hpp"
#include "tests/effort.hpp"

namespace faultline::schedules {
namespace {

using std::chrono::milliseconds;
using ::testing::HasSubstr;

Report judged(const History& history, std::string_view level, const Limits& limits = {},
              const Watch& watch = {}) {
  const auto encoded = transactions::encode(history);
  EXPECT_TRUE(encoded);
  return transactions::judge(*encoded, *transactions::find_level(level), limits, watch);
}

void expect_proof(const History& history, const Report& report) {
  ASSERT_TRUE(report.evidence) << report.reason;
  for (const Verification& part : transactions::verify_transactions(history, *report.evidence)) {
    EXPECT_EQ(part.proof, Proof::holds) << report.reason << ": " << part.what;
  }
}

// Two saw the writes of two others in different orders, though both had been overwritten.
ShortHistory fork_of_registers() {
  return ShortHistory(false).together({{"wx1 wy1"}, {"wx2"}, {"wy2"}, {"rx2 ry1"}, {"rx1 ry2"}});
}

TEST(Schedules, NoOrderOfRegistersExplainsAFork) {
  const History history = fork_of_registers();
  for (const char* level : {"serializable", "strict-serializable", "snapshot-isolation"}) {
    const Report report = judged(history, level);
    EXPECT_EQ(report.verdict, Verdict::invalid) << level;
    expect_proof(history, report);
  }
  EXPECT_THAT(judged(history, "serializable").reason, HasSubstr("no-order"));
  EXPECT_EQ(judged(history, "consistent-view").verdict, Verdict::valid);
}

TEST(Schedules, OnlyTheFewTransactionsAreNamedThatNoOrderExplains) {
  ShortHistory history = fork_of_registers();
  history.together({{"wa1"}, {"wb1"}, {"wc1"}, {"wd1"}, {"we1"}, {"ra1 rb1"}, {"wa2 wb2"}});
  const Report report = judged(history, "serializable");
  ASSERT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.evidence->parts.front().anomaly->transactions.size(), 5U);
  expect_proof(history, report);
}

TEST(Schedules, WriteSkewOfRegistersHasSnapshots) {
  const History skew = ShortHistory(false).then("wx1 wy1").together({{"rx1 wy2"}, {"ry1 wx2"}});
  const Report report = judged(skew, "strong-snapshot-isolation");
  EXPECT_EQ(report.verdict, Verdict::valid) << report.reason;
  expect_proof(skew, report);
  EXPECT_EQ(judged(skew, "serializable").verdict, Verdict::invalid);
}

// Whichever append came first, the other transaction missed it and wrote the same key.
TEST(Schedules, AppendsThatNobodyReadMayRuleSnapshotsOut) {
  const History history = ShortHistory().together({{"rx_ ay1"}, {"ry_ ay2 ax3"}});
  const Report report = judged(history, "snapshot-isolation");
  EXPECT_EQ(report.verdict, Verdict::invalid) << report.reason;
  expect_proof(history, report);
  EXPECT_EQ(judged(history, "cursor-stability").verdict, Verdict::valid);
}

TEST(Schedules, WhatTimedOutMayHaveBeenRolledBackWhereDirtyReadsAreAllowed) {
  const History history = ShortHistory().together({{"ax1 ax2", -1, OpType::info}, {"ax3 rx13"}});
  EXPECT_EQ(judged(history, "read-uncommitted").verdict, Verdict::valid);
  EXPECT_EQ(judged(history, "read-committed").verdict, Verdict::invalid);
  const History committed = ShortHistory().together({{"ax1 ax2"}, {"ax3 rx13"}});
  EXPECT_EQ(judged(committed, "read-uncommitted").verdict, Verdict::invalid);
}

// Between two transactions of a process there may be one that failed, which explains nothing.
TEST(Schedules, WhatFailedIsNotNamed) {
  const History history = ShortHistory(false)
                              .then("wx1", 0)
                              .together({{"wx2", 0, OpType::fail}})
                              .then("wx3", 0)
                              .then("rx1", 0)
                              .then("rx3", 0);
  const Report report = judged(history, "strong-session-snapshot-isolation");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  expect_proof(history, report);
}

// Many write few registers without reading them, all at the same time, so that the order of the
// writes is nearly free; others see two registers each.
History free_writes(int writers) {
  Rng rng(1);
  constexpr int kKeys = 10;
  std::vector<Value> now(kKeys);
  std::vector<Value::List> all;
  const auto step = [](const char* f, int key, const Value& value) {
    return Value(Value::List{f, key, value});
  };
  for (int i = 0; i < 3 * writers; ++i) {
    const int first = static_cast<int>(rng.below(kKeys));
    const int second = (first + 1 + static_cast<int>(rng.below(kKeys - 1))) % kKeys;
    if (i % 3 == 0) {
      now[first] = now[second] = i + 1;
      all.push_back({step("w", first, i + 1), step("w", second, i + 1)});
    } else {
      all.push_back({step("r", first, now[first]), step("r", second, now[second])});
    }
  }
  rng.shuffle(all);
  History history;
  for (const OpType type : {OpType::invoke, OpType::ok}) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      Op op = invocation(Symbol::of("txn"), Value(all[i]));
      op.process = static_cast<Process>(i);
      op.type = type;
      history.push_back(std::move(op));
    }
  }
  return history;
}

// Clients of a serial store, each with a file of its own and no time in it: what they did at the
// same time is not known, and taken to be what has the same place in their files. Half of the
// transactions only write, the others only read.
History without_times(int transactions) {
  Rng rng(1);
  constexpr int kClients = 20;
  constexpr int kKeys = 500;
  constexpr int kSteps = 8;
  std::vector<Value> now(kKeys);
  std::vector<std::vector<Value>> all(kClients);
  int written = 0;
  for (int i = 0; i < transactions; ++i) {
    Value::List steps;
    const bool reads = rng.chance(1, 2);
    for (int step = 0; step < kSteps; ++step) {
      const std::size_t key = rng.below(kKeys);
      if (!reads) now[key] = ++written;
      steps.emplace_back(Value::List{reads ? "r" : "w", static_cast<std::int64_t>(key), now[key]});
    }
    all[rng.below(kClients)].emplace_back(std::move(steps));
  }
  History history;
  for (std::size_t place = 0; place < static_cast<std::size_t>(transactions); ++place) {
    for (const OpType type : {OpType::invoke, OpType::ok}) {
      for (int client = 0; client < kClients; ++client) {
        if (place >= all[static_cast<std::size_t>(client)].size()) continue;
        Op op = invocation(Symbol::of("txn"), all[static_cast<std::size_t>(client)][place]);
        op.process = client;
        op.type = type;
        history.push_back(std::move(op));
      }
    }
  }
  return history;
}

TEST(Schedules, ThatKeepTheOrderOfEachProcessAreFoundSoon) {
  const History history = without_times(std::min(2000, scaled(2000)));
  const Limits limits = untimed(100'000'000);
  for (const char* level : {"serializable", "snapshot-isolation"}) {
    const Report report = judged(history, level, limits);
    EXPECT_EQ(report.verdict, Verdict::valid) << level << ": " << report.reason;
    expect_proof(history, report);
  }
}

TEST(Schedules, AreLookedForWithinLimits) {
  const History history = free_writes(400);
  Limits limits;
  limits.time = milliseconds(200);
  const std::clock_t start = std::clock();  // processor time, which other programs do not take
  const Report report = judged(history, "serializable", limits);
  EXPECT_LT(std::clock() - start, 2 * CLOCKS_PER_SEC);
  EXPECT_NE(report.verdict, Verdict::invalid);
  limits.time = milliseconds(0);
  EXPECT_THAT(judged(history, "serializable", limits).reason, HasSubstr("0 ms were spent"));
  const Watch stopped{.should_stop = [] { return true; }};
  EXPECT_EQ(judged(history, "serializable", {}, stopped).verdict, Verdict::unknown);
  EXPECT_THAT(judged(history, "serializable", {}, stopped).reason, HasSubstr("it was stopped"));
}

}  // namespace
}  // namespace faultline::schedules
