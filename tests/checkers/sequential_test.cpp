#include "checkers/sequential.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive_sessions.hpp"

namespace faultline::sequential_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check(const History& history) {
  return checked(*make_sequential(), history);
}

HistoryBuilder two_written() {
  return HistoryBuilder().key(0).done(0, "write", 1).key(1).done(0, "write", 1);
}

TEST(Sequential, WhoSeesALaterKeyMustSeeTheEarlierOnes) {
  HistoryBuilder history = two_written();
  history.key(1).done(1, "read", 1).key(0).done(1, "read");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("key 0: process 1 read nil, though it had seen key 1, which "
                                       "process 0 wrote after this one"));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(6))));
  EXPECT_THAT(report.text, HasSubstr("line 9 "));
}

TEST(Sequential, WhoHasNotSeenTheLaterOneMayBeBehind) {
  HistoryBuilder history = two_written();
  history.key(0).done(1, "read").key(1).done(1, "read").key(0).done(1, "read", 1);
  history.key(1).done(2, "read", 1).key(0).done(2, "read", 1).done(1, "read", 1);
  EXPECT_EQ(check(history).verdict, Verdict::valid);
}

TEST(Sequential, WhatWasSeenStays) {
  HistoryBuilder history = two_written();
  EXPECT_THAT(check(HistoryBuilder(history).key(0).done(1, "read", 1).done(1, "read")).reason,
              HasSubstr("process 1 read nil, though it had seen it before"));
  EXPECT_THAT(check(HistoryBuilder(history).key(1).done(0, "read")).reason,
              HasSubstr("process 0 read nil, though it had written it before"));
  EXPECT_THAT(check(HistoryBuilder(history).key(0).done(0, "read")).reason,
              HasSubstr("process 0 read nil, though it had written key 1"));
}

TEST(Sequential, WritesThatFailedOrWhoseOutcomeIsUnknownObligeNobody) {
  HistoryBuilder failed;
  failed.key(0).invoke(0, "write", 1).fail(0, "write", 1).key(1).done(0, "write", 1);
  failed.done(1, "read", 1).key(0).done(1, "read").key(1).done(1, "read", 1);
  EXPECT_EQ(check(failed).verdict, Verdict::valid);
  HistoryBuilder unknown;
  unknown.key(0).invoke(0, "write", 1).info(0, "write", 1).key(1).done(10, "write", 1);
  unknown.done(1, "read", 1).key(0).done(1, "read").key(1).done(1, "read", 1);
  EXPECT_EQ(check(unknown).verdict, Verdict::valid);
}

TEST(Sequential, WhatItCannotJudge) {
  EXPECT_THAT(check(two_written()).reason, HasSubstr("no process read a key that it had to see"));
  EXPECT_THAT(check(HistoryBuilder(two_written()).done(0, "write", 2)).reason,
              HasSubstr("writes key 1 again"));
  EXPECT_EQ(check(HistoryBuilder(two_written()).done(0, "read", 7)).verdict, Verdict::invalid);
}

// Four keys, written by two processes; three read, each now and then what is not there yet.
History random_groups(Rng& rng) {
  HistoryBuilder history;
  std::vector<int> unwritten{0, 1, 2, 3};
  std::vector<Process> processes{0, 1, 2};
  const int ops = 6 + static_cast<int>(rng.below(7));
  for (int i = 0; i < ops; ++i) {
    Process& process = processes[rng.below(processes.size())];
    if (!unwritten.empty() && rng.chance(2, 5)) {
      const std::size_t which = rng.below(unwritten.size());
      history.key(unwritten[which]).invoke(process, "write", 1);
      unwritten.erase(unwritten.begin() + static_cast<std::ptrdiff_t>(which));
      if (rng.chance(1, 6)) {
        history.info(process, "write", 1);
        process += 3;
      } else {
        history.ok(process, "write", 1);
      }
      continue;
    }
    const int key = static_cast<int>(rng.below(4));
    const bool may_be_there = std::ranges::find(unwritten, key) == unwritten.end();
    const bool sees = may_be_there && rng.chance(3, 4);
    history.key(key).done(process, "read", sees ? Value(1) : Value());
  }
  return history;
}

TEST(Sequential, AgreesWithTheDefinition) {
  Rng rng(32);
  int invalid = 0;
  int valid = 0;
  for (int i = 0; i < 6000; ++i) {
    const History history = random_groups(rng);
    const Report report = check(history);
    const bool holds = naively_sequential(history);
    if (report.verdict == Verdict::unknown) {
      ASSERT_TRUE(holds) << i;
      continue;
    }
    (holds ? valid : invalid) += 1;
    ASSERT_EQ(report.verdict, holds ? Verdict::valid : Verdict::invalid) << i << report.text;
  }
  EXPECT_GT(invalid, 600);
  EXPECT_GT(valid, 600);
}

}  // namespace
}  // namespace faultline::sequential_test
