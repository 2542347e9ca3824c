// Revisions that the database gave: which order they tell, and what becomes of those that are
// wrong.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string_view>

#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/verify.hpp"
#include "tests/checkers/transactions/short_notation.hpp"

namespace faultline::revisions {
namespace {

using ::testing::HasSubstr;

constexpr OpType kInfo = OpType::info;

Report judged(const History& history, std::string_view level) {
  const auto encoded = transactions::encode(history);
  EXPECT_TRUE(encoded);
  Report report = transactions::judge(*encoded, *transactions::find_level(level));
  if (!report.evidence) return report;
  for (const Verification& part : transactions::verify_transactions(history, *report.evidence)) {
    EXPECT_EQ(part.proof, Proof::holds) << report.reason << ": " << part.what;
  }
  return report;
}

// Nobody read what was written first, so that only the revisions show it.
TEST(Revisions, ShowWritesThatInterleave) {
  const History bare = registers().together({{"wx1 wy1"}, {"wx2 wy2"}}).then("rx2");
  EXPECT_EQ(judged(bare, "strict-serializable").verdict, Verdict::valid);
  const History revised = registers().together({{"wx1@1 wy1@4"}, {"wx2@2 wy2@3"}}).then("rx2@2");
  const Report report = judged(revised, "read-uncommitted");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("G0"));
  EXPECT_THAT(report.text, HasSubstr("T1 wrote x = 1 with revision 1, and T2 wrote 2 with revision "
                                     "2: so T1 came before T2"));
}

TEST(Revisions, OrderTheWritesOfOneKeyAndNoOthers) {
  const History history =
      registers().then("wx1@9").then("wy1@1").together({{"rx1@9 ry1@1"}, {"wx2@9"}});
  EXPECT_EQ(judged(history, "strict-serializable").verdict, Verdict::valid);
}

TEST(Revisions, ShowAWriteThatAReadMissed) {
  const ShortHistory::Did both{"wx2@2 wy2@2"};
  const History history = registers().together({{"wx1@1"}, both, {"ry2@2 rx1@1"}});
  const Report report = judged(history, "consistent-view");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.text, HasSubstr("read x = 1 with revision 1, and T2 wrote 2 with revision 2"));
  const History bare = registers().together({{"wx1"}, {"wx2 wy2"}, {"ry2 rx1"}});
  EXPECT_EQ(judged(bare, "serializable").verdict, Verdict::valid);
}

TEST(Revisions, OrderAppendsThatNobodyRead) {
  const History history = ShortHistory().together({{"ax1@1 ay1@4"}, {"ax2@2 ay2@3"}, {"rx_ ry_"}});
  const Report report = judged(history, "read-uncommitted");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.text, HasSubstr("T1 appended 1 to x with revision 1, and T2 appended 2 with "
                                     "revision 2"));
}

// What nobody was told of has the revision that its readers saw.
TEST(Revisions, OfUnknownOutcomesAreThoseThatWereRead) {
  const History history =
      registers().together({{"wx1 wy1", -1, kInfo}, {"wx2@5 wy2@5"}, {"rx1@7"}, {"ry1@3"}});
  EXPECT_EQ(judged(history, "read-committed").verdict, Verdict::invalid);
  EXPECT_EQ(judged(history, "read-uncommitted").verdict, Verdict::valid)
      << "it may have been rolled back";
}

// Of two writes of a key in one transaction others see the last one only.
TEST(Revisions, OfTheLastWriteCount) {
  const History history =
      registers().together({{"wx1@1 wx3@5 rx3@9 wy1@5"}, {"wx2@3 wy2@3"}}).then("rx3@5 ry1@5");
  EXPECT_EQ(judged(history, "strict-serializable").verdict, Verdict::valid);
}

TEST(Revisions, ThatAreEqualTellNothing) {
  for (const char* read : {"rx1@4 ry1@4", "rx2@4 ry2@4"}) {
    const History history = registers().together({{"wx1@4 wy1@4"}, {"wx2@4 wy2@4"}}).then(read);
    EXPECT_EQ(judged(history, "strict-serializable").verdict, Verdict::valid) << read;
  }
}

// A value has one revision. If others were recorded, none counts, but what is wrong without them is
// still wrong.
TEST(Revisions, ThatContradictEachOtherAreReported) {
  const History history = registers().then("wx1@1").then("rx1@2");
  const Report report = judged(history, "serializable");
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason,
              HasSubstr("1 in \"x\" was recorded with revision 1 and with revision 2"));
  const History wrong = registers().then("wx1@1").then("rx1@2").then("rx_");
  EXPECT_EQ(judged(wrong, "strict-serializable").verdict, Verdict::invalid);
}

// Wrong ones lead to a verdict that shows them.
TEST(Revisions, ThatContradictWhatWasReadAreShown) {
  const History history = registers().then("wx1@5").then("rx1@5 wx2@4");
  const Report report = judged(history, "serializable");
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.text, HasSubstr("wrote x = 2 with revision 4, and T"));
}

TEST(Revisions, MayBeIntegersOrListsOfThem) {
  const auto history_with = [](const Value& first, const Value& second) {
    History history = registers().then("wx1").then("wx2");
    for (Op& op : history) {
      Value::List step = op.value.list().front().list();
      if (op.type != OpType::ok) continue;
      step.push_back(step[2] == Value(1) ? first : second);
      op.value = Value(Value::List{Value(std::move(step))});
    }
    return history;
  };
  const auto pairs = transactions::encode(history_with(Value(7, 9), Value(8, 1)));
  ASSERT_TRUE(pairs);
  EXPECT_TRUE(pairs->is_older(0, 1));
  const auto as_text = transactions::encode(history_with("9", "10"));
  ASSERT_TRUE(as_text);
  EXPECT_TRUE(as_text->is_older(0, 1)) << "as numbers";
  EXPECT_TRUE(transactions::encode(history_with(Value(), Value(3))));
  const auto text = transactions::encode(history_with("new", Value(3)));
  ASSERT_FALSE(text);
  EXPECT_THAT(text.error().what, HasSubstr("expected a revision"));
}

}  // namespace
}  // namespace faultline::revisions
