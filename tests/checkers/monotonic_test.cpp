#include "checkers/monotonic.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive_promises.hpp"
#include "tests/checkers/naive_sessions.hpp"

namespace faultline::monotonic_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check(const History& history) {
  return checked(*make_monotonic(), history);
}

void expect_broken(const History& history, const char* guarantee, const char* reason,
                   const char* remark = "") {
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr(reason));
  EXPECT_THAT(report.text, HasSubstr(remark));
  EXPECT_THAT(report.facts, Contains(Pair("guarantee", Value(guarantee))));
}

TEST(Monotonic, StaleReadsAreFineAsLongAsTheyDoNotGoBack) {
  HistoryBuilder history;
  history.done(0, "write", 1).done(0, "write", 2).done(0, "write", 3);
  history.done(1, "read").done(1, "read", 1).done(1, "read", 1).done(1, "read", 3);
  history.done(2, "read", 2).done(0, "read", 3);
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(Monotonic, NobodyReadsWhatIsOlderThanWhatItRead) {
  HistoryBuilder history;
  history.key(7).done(0, "write", 1).done(0, "write", 2).done(1, "read", 2).done(1, "read", 1);
  expect_broken(history, "monotonic reads",
                "key 7: monotonic reads: process 1 read 1, which is older than the 2 that it had "
                "read; process 0 wrote 1 before 2",
                "If the store put 1 after 2, it is another guarantee that was broken: monotonic "
                "writes.");
  EXPECT_THAT(check(history).text, HasSubstr("line 9 ")) << "the last event, after the header";
  EXPECT_THAT(check(history).facts, Contains(Pair("failing_op", Value(6))));
}

TEST(Monotonic, NobodyReadsWhatIsOlderThanWhatItWrote) {
  expect_broken(HistoryBuilder().done(0, "write", 1).done(0, "write", 2).done(0, "read", 1),
                "read your writes",
                "process 0 read 1, which is older than the 2 that it had written",
                "monotonic writes");
  expect_broken(HistoryBuilder().done(0, "write", 1).done(0, "read"), "read your writes",
                "process 0 read nil, though it had written 1");
}

TEST(Monotonic, NothingIsReadAgainAfterSomethingElse) {
  HistoryBuilder history;  // the writers do not know of each other
  history.done(0, "write", 1).done(1, "write", 2);
  history.done(2, "read", 1).done(2, "read", 2).done(3, "read", 2).done(3, "read", 1);
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "either order will do";
  history.done(2, "read", 1);
  expect_broken(history, "monotonic reads", "process 2 read 1, which is older than the 2");
  EXPECT_THAT(check(history).text, Not(HasSubstr("another guarantee")));
}

TEST(Monotonic, WhatAWriterHadReadIsOlderThanWhatItWrote) {
  HistoryBuilder history;
  history.done(0, "write", 1).done(1, "read", 1).done(1, "write", 2);
  history.done(2, "read", 2).done(2, "read", 1);
  expect_broken(history, "monotonic reads", "process 1 knew of 1 when it wrote 2",
                "writes follow reads");
}

TEST(Monotonic, KnowledgeIsHandedOn) {
  HistoryBuilder history;
  history.done(0, "write", 1).done(1, "read", 1).done(1, "write", 2);
  history.done(2, "read", 2).done(2, "write", 3).done(3, "read", 3).done(3, "write", 4);
  expect_broken(HistoryBuilder(history).done(4, "read", 4).done(4, "read", 1), "monotonic reads",
                "process 3 knew of 1 when it wrote 4");
  expect_broken(HistoryBuilder(history).done(3, "read", 1), "read your writes",
                "older than the 4 that it had written; process 2 knew of 1 when it wrote 3");
}

// It may take effect between the two reads of process 2, and 11 is a new session.
TEST(Monotonic, AWriteOfUnknownOutcomeEndsTheSession) {
  HistoryBuilder history;
  history.done(1, "write", 1).invoke(1, "write", 2).info(1, "write", 2).done(11, "write", 3);
  history.done(2, "read", 3).done(2, "read", 2).done(11, "read", 2);
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  history.done(2, "read", 1);
  expect_broken(history, "monotonic reads", "process 1 wrote 1 before 2");
}

TEST(Monotonic, OfSiblingsOneNewEnoughIsEnough) {
  HistoryBuilder history;
  history.done(0, "write", 1).done(0, "write", 2).done(1, "write", 3);
  history.done(2, "read", 2).done(2, "read", Value(1, 3));
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  history.done(2, "read", 1);
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "1 was among the last ones";
  HistoryBuilder old;
  old.done(0, "write", 1).done(0, "write", 2).done(0, "write", 3);
  old.done(2, "read", 3).done(2, "read", Value(1, 2));
  EXPECT_EQ(check(old).verdict, Verdict::invalid);
}

TEST(Monotonic, WhatItCannotJudge) {
  EXPECT_THAT(check(HistoryBuilder().done(0, "write", 1)).reason, HasSubstr("no read succeeded"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "cas", Value(1, 2))).reason, HasSubstr("is a cas"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "read", 1)).reason, HasSubstr("nobody wrote"));
}

TEST(Monotonic, AgreesWithTheDefinition) {
  Rng rng(31);
  int invalid = 0;
  int valid = 0;
  for (int i = 0; i < 6000; ++i) {
    const History history = random_reads_and_writes(5 + static_cast<int>(rng.below(6)), false, rng);
    const Report report = check(history);
    ASSERT_EQ(report.verdict == Verdict::unknown, !any_succeeded(history, "read")) << i;
    if (report.verdict == Verdict::unknown) continue;
    const bool monotonic = naively_monotonic(history);
    (monotonic ? valid : invalid) += 1;
    ASSERT_EQ(report.verdict, monotonic ? Verdict::valid : Verdict::invalid)
        << i << report.text << testing::PrintToString(history.size());
  }
  EXPECT_GT(invalid, 600);
  EXPECT_GT(valid, 600);
}

}  // namespace
}  // namespace faultline::monotonic_test
