#include "checkers/set.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>
#include <vector>

#include "checkers/models/models.hpp"
#include "checkers/verify.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

constexpr SetPromise kSettledSet{.linearizable = false, .settle = 5 * kSecond};

Report check_set(const History& history, const SetPromise& promise = {}) {
  return checked(*make_set(promise), history);
}

Value elements(std::vector<int> all) {
  return Value(Value::List(all.begin(), all.end()));
}

TEST(SetFull, IsValidWithALinearizationIfEveryReadHasWhatWasKnown) {
  HistoryBuilder history;
  history.key(1).done(0, "add", 1).invoke(0, "add", 2).done(1, "read", elements({1, 2}));
  history.invoke(2, "add", 3).info(2, "add", 3).ok(0, "add", 2).done(1, "read", elements({2, 1}));
  history.key(2).done(0, "read").done(0, "add", 1).done(0, "read", elements({1}));
  const Report report = check_set(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.reason;
  const auto verified = verify(history, *find_model("set"), *report.evidence);
  ASSERT_TRUE(verified);
  ASSERT_EQ(verified->size(), 2U);
  for (const Verification& key : *verified) EXPECT_EQ(key.proof, Proof::holds) << key.what;
}

TEST(SetFull, NamesWhatIsLostWithItsOps) {
  HistoryBuilder history;
  history.key(7).done(0, "add", 1).done(0, "add", 2).done(1, "read", elements({1, 2}));
  history.at(3 * kSecond).done(1, "read", elements({2})).done(0, "read", elements({2}));
  const Report report = check_set(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason,
            "key 7: 1 was added, but process 0 did not read it after that, nor did anybody later");
  EXPECT_THAT(report.text, HasSubstr("line 2 ")) << "its add";
  EXPECT_THAT(report.text, HasSubstr("line 10 ")) << "the last read";
  EXPECT_THAT(report.facts, Contains(Pair("lost", Value(1))));
  EXPECT_THAT(report.facts, Contains(Pair("stale", Value(0))));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(8))));
}

TEST(SetFull, NamesAStaleReadAndHowLongItTookUntilAllSawTheElement) {
  HistoryBuilder history;
  history.at(0).done(0, "add", 1).at(3 * kSecond).done(1, "read", elements({}));
  history.at(4 * kSecond).done(1, "read", elements({1}));
  const Report report = check_set(history);
  EXPECT_EQ(report.reason,
            "1 was added, but process 1 did not read it after that, though somebody did later");
  EXPECT_THAT(report.facts, Contains(Pair("stale", Value(1))));
  EXPECT_THAT(report.facts, Contains(Pair("visible_worst_ms", Value(3000))));
}

TEST(SetFull, WhatWasReadOnceIsKnownEvenIfItsAddCrashed) {
  HistoryBuilder history;
  history.invoke(0, "add", 1).info(0, "add", 1).done(1, "read", elements({}));
  history.done(1, "read", elements({1})).done(2, "read", elements({}));
  EXPECT_THAT(check_set(history).reason, HasSubstr("1 had been read, but process 2"));
}

TEST(SetFull, NamesWhatIsListedTwiceAndWhatIsOutOfThinAir) {
  HistoryBuilder twice;
  twice.done(0, "add", 1).done(1, "read", elements({1, 1}));
  EXPECT_THAT(check_set(twice).reason, HasSubstr("read 1 more than once in one set"));
  EXPECT_THAT(check_set(twice).facts, Contains(Pair("duplicated", Value(1))));
  EXPECT_THAT(check_set(HistoryBuilder().done(1, "read", elements({4}))).reason,
              HasSubstr("read 4, which nobody added"));
  HistoryBuilder later;
  later.done(1, "read", elements({4})).done(0, "add", 4);
  EXPECT_THAT(check_set(later).reason, HasSubstr("read 4, which was added only later"));
  HistoryBuilder failed;
  failed.invoke(0, "add", 4).fail(0, "add", 4).done(1, "read", elements({4}));
  EXPECT_THAT(check_set(failed).reason, HasSubstr("though the add of it failed"));
}

TEST(SetFull, NamesReadsThatNoOrderExplains) {
  HistoryBuilder split;
  split.invoke(0, "add", 1).invoke(1, "add", 2).invoke(2, "read").invoke(3, "read");
  split.ok(2, "read", elements({1})).ok(3, "read", elements({2}));
  split.ok(0, "add", 1).ok(1, "add", 2).done(2, "read", elements({1, 2}));
  EXPECT_THAT(check_set(split).reason, HasSubstr("neither can have been added first"));
  HistoryBuilder skipped;
  skipped.invoke(2, "read").done(0, "add", 1).done(1, "add", 2).ok(2, "read", elements({2}));
  skipped.done(2, "read", elements({1, 2}));
  EXPECT_THAT(check_set(skipped).reason,
              HasSubstr("read 2 but not 1, whose add was done before that of 2 began"));
}

// Reads list many elements; but what they say of the others is no part of what shows the violation.
TEST(SetFull, WhatShowsAViolationIsACoreThatCanBeVerified) {
  HistoryBuilder history;
  for (int i = 1; i <= 40; ++i) history.done(0, "add", i);
  std::vector<int> all(40);
  std::iota(all.begin(), all.end(), 1);
  history.done(1, "read", elements(all));
  all.erase(all.begin() + 7);
  history.done(1, "read", elements(all)).done(0, "add", 41);
  const Report report = check_set(history);
  ASSERT_EQ(report.verdict, Verdict::invalid);
  const auto verified = verify(history, *find_model("set"), *report.evidence);
  ASSERT_TRUE(verified);
  EXPECT_EQ(verified->front().proof, Proof::holds) << verified->front().what;
  EXPECT_EQ(verified->front().ops, 2U) << "the add and the read that lacks it";

  Evidence wrong = *report.evidence;
  wrong.parts.front().core->ops.erase(wrong.parts.front().core->ops.begin());
  EXPECT_EQ(verify(history, *find_model("set"), wrong)->front().proof, Proof::fails)
      << "without the add nothing is wrong";
}

TEST(SetFull, IsUnknownIfNobodyLooked) {
  EXPECT_THAT(check_set(HistoryBuilder().done(0, "read")).reason, HasSubstr("nothing was added"));
  HistoryBuilder history;
  history.done(0, "add", 1).done(0, "read", elements({1})).done(0, "add", 2);
  const Report report = check_set(history);
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_EQ(report.reason, "1 of 2 acknowledged elements were not read again");
  EXPECT_EQ(check_set(HistoryBuilder().done(0, "add", "x")).verdict, Verdict::unknown);
  EXPECT_THAT(check_set(HistoryBuilder().done(0, "add", 1).done(0, "add", 1)).reason,
              HasSubstr("adds 1 for the second time"));
}

HistoryBuilder& healed_set(HistoryBuilder& history) {
  return history.at(10 * kSecond).invoke(kNemesis, "healed").info(kNemesis, "healed");
}

TEST(Set, OnlyWhatIsGoneInTheEndIsLost) {
  for (const bool kept : {true, false}) {
    HistoryBuilder history;
    history.key(3).done(0, "add", 1).done(1, "add", 2).done(2, "read", elements({}));
    healed_set(history).at(11 * kSecond).done(0, "read", elements({2}));
    history.at(15 * kSecond).done(0, "read", elements(kept ? std::vector{1, 2} : std::vector{2}));
    const Report report = check_set(history, kSettledSet);
    EXPECT_EQ(report.verdict, kept ? Verdict::valid : Verdict::invalid) << report.reason;
    if (kept) continue;
    EXPECT_EQ(report.reason, "key 3: 1 was added, but in the end process 0 did not read it");
    EXPECT_THAT(report.text, HasSubstr("line 2 "));
  }
}

TEST(Set, OnABusyMachineAnElementMayBeLate) {
  HistoryBuilder history;
  history.key(3).done(0, "add", 1).done(1, "add", 2);
  healed_set(history).at(16 * kSecond).done(0, "read", elements({2}));
  const HistoryBuilder busy =
      HistoryBuilder(history).starved(10 * kSecond, 15 * kSecond, 4 * kSecond);
  EXPECT_EQ(check_set(history, kSettledSet).verdict, Verdict::invalid);
  EXPECT_EQ(check_set(busy, kSettledSet).verdict, Verdict::unknown);
  EXPECT_THAT(check_set(busy, kSettledSet).reason, HasSubstr("the machine was too busy"));
  EXPECT_EQ(check_set(busy, {}).verdict, Verdict::invalid) << "set-full has no bound of time";
}

TEST(Set, WhatIsStillMissingLongAfterABusyTimeIsLost) {
  HistoryBuilder history;
  history.key(3).done(0, "add", 1).done(1, "add", 2);
  healed_set(history).at(16 * kSecond).done(0, "read", elements({2}));
  history.starved(10 * kSecond, 15 * kSecond, 4 * kSecond);
  history.at(30 * kSecond).done(0, "read", elements({2}));
  EXPECT_EQ(check_set(history, kSettledSet).verdict, Verdict::invalid);
}

TEST(Set, IsUnknownWithoutAFinalRead) {
  HistoryBuilder history;
  history.done(0, "add", 1).done(0, "read", elements({1}));
  EXPECT_THAT(check_set(history, kSettledSet).reason, HasSubstr("before everything was healed"));
  healed_set(history).done(0, "read", elements({1}));
  EXPECT_THAT(check_set(history, kSettledSet).reason, HasSubstr("no read of it succeeded"));
}

TEST(Set, AFinalReadThatHasEverythingDoesNotExcuseALaterOne) {
  HistoryBuilder history;
  history.done(0, "add", 1);
  healed_set(history).at(16 * kSecond).done(0, "read", elements({1})).done(1, "read", elements({}));
  EXPECT_THAT(check_set(history, kSettledSet).reason, HasSubstr("process 1 did not read it"));
}

TEST(SetFull, ALostElementHasNoTimeUntilItWasVisible) {
  HistoryBuilder history;
  history.at(0).done(0, "add", 1).done(0, "add", 2).at(3 * kSecond).done(1, "read", elements({2}));
  EXPECT_THAT(check_set(history).facts, Contains(Pair("visible_worst_ms", Value(0))));
}

}  // namespace
}  // namespace faultline
