#include "harness/failures/known_failures.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/failures/former_failures.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// The line that older versions had for it, and the failure.
const std::string kFormerLine = "raft register linearizable: key #: a read returned #";
const RunFailure kStaleRead{"linearizable",
                            "stale-read",
                            "",
                            "key 3: a read returned 9",
                            "raft register linearizable: stale-read",
                            kFormerLine};

// A failure in a campaign of an older version.
RunFailure stored(const std::string& line) {
  return {.former_line = line};
}

KnownFailures known(const std::string& text) {
  auto read = KnownFailures::parse(text);
  EXPECT_TRUE(read) << read.error().message;
  return *read;
}

TEST(FormerLine, LeavesOutWhatDiffersFromRunToRun) {
  EXPECT_EQ(former_line("raft register", "linearizable", "", kStaleRead.reason), kFormerLine);
  EXPECT_EQ(former_line("db append", "txn", "", "not serializable: G1c, a cycle (12 times)"),
            former_line("db append", "txn", "", "not serializable: G1c, a cycle"));
}

TEST(KnownFailures, AStoredLineThatNamesALoggerStillAcceptsItsPanic) {
  const std::string crash = "kv set crashes: node-crashed: panic: ";
  const RunFailure failure{.check = "crashes", .line = crash + "torn in main.apply"};
  EXPECT_TRUE(known(crash + "torn in log.Panicf").has(failure));
  EXPECT_FALSE(known(crash + "* in log.Panicf").has(failure));
  EXPECT_FALSE(known(crash + "lost in log.Panicf").has(failure));
  EXPECT_FALSE(known(crash + "torn in main.other").has(failure));
}

TEST(FailureLine, NamesATargetByItsFolder) {
  EXPECT_EQ(subject_of("../my stores/my store/", "register"), "my_store register");
  EXPECT_EQ(subject_of("raft", "rw-register"), "raft rw-register");
}

TEST(FailureLine, IsReadBackWhateverTheIdentityOrReasonIs) {
  for (const std::string text :
       {"", " ", "n1: exit status 3: panic: a: b", "a # b * c", "two\nlines ", "\xff"}) {
    const std::string line = failure_line("raft register", "crashes", "node-crashed", text);
    EXPECT_TRUE(known(line).has({.kind = "node-crashed", .line = line})) << line;
    const std::string former = former_line("raft register", "crashes", "", text + "x");
    EXPECT_TRUE(known(former).has(stored(former))) << former;
  }
}

TEST(KnownFailures, MatchByKindAndIdentityWhateverTheWords) {
  const auto failure = [](const char* kind, const char* identity) {
    return RunFailure{"txn",
                      kind,
                      identity,
                      "any words",
                      failure_line("db append", "txn", kind, identity),
                      "db append txn: any words"};
  };
  EXPECT_TRUE(known("db append txn: G1c").has(failure("G1c", "")));
  EXPECT_FALSE(known("db append txn: G1c").has(failure("G1a", "")));
  EXPECT_FALSE(known("db append txn: G1c").has(failure("G1c-realtime", "")));
  EXPECT_FALSE(known("db append crashes: G1c").has(failure("G1c", "")));
  EXPECT_TRUE(known("db append txn: crash").has(failure("crash", "panic: a"))) << "all of its kind";
  EXPECT_TRUE(known("db append txn: crash: panic: a").has(failure("crash", "panic: a")));
  EXPECT_FALSE(known("db append txn: crash: panic: a").has(failure("crash", "panic: b")));
}

TEST(KnownFailures, FormerLinesMatchWhatTheFailureIsAndNotItsNumbers) {
  const KnownFailures copied = known("# see issue 7\n\n  " + kFormerLine + "  \r\n");
  EXPECT_TRUE(copied.has(kStaleRead));
  EXPECT_TRUE(copied.has(stored(kFormerLine)));
  EXPECT_TRUE(known("raft register linearizable: key 7: a read returned 1").has(kStaleRead))
      << "a reason that was copied with its numbers";
  for (const char* const other : {"paxos register linearizable: key #: a read returned #",
                                  "raft set linearizable: key #: a read returned #",
                                  "raft register recovery: key #: a read returned #",
                                  "raft register linearizable: key #: a read returned #; another",
                                  "raft register linearizable: key #: a write returned #"}) {
    EXPECT_FALSE(copied.has(stored(other))) << other;
  }
}

TEST(KnownFailures, AStarStandsForAnyText) {
  for (const char* const line :
       {"* register linearizable: *", "raft * *: *", "raft register linear*: *a read*#",
        "raft register linearizable: key #: a read returned #*"}) {
    EXPECT_TRUE(known(line).has(kStaleRead)) << line;
  }
  for (const char* const line : {"raft register linearizable: * write *", "*x * *: *",
                                 "raft register linearizable: a read*"}) {
    EXPECT_FALSE(known(line).has(kStaleRead)) << line;
  }
}

TEST(KnownFailures, NeverExcuseARunThatAlsoFailedOtherwise) {
  const KnownFailures one = known(kStaleRead.line);
  EXPECT_TRUE(one.excuse({{kStaleRead}}));
  EXPECT_FALSE(one.excuse({{kStaleRead, stored("raft register recovery: it took # s")}}));
  EXPECT_FALSE(one.excuse({{kStaleRead}, "out of memory"})) << "that check may have missed another";
  EXPECT_FALSE(one.excuse({})) << "a run of before failures were stored";
}

TEST(KnownFailures, AreAbsentOnlyIfARunCouldHaveShownThem) {
  const KnownFailures all = known("# one\n" + kFormerLine +
                                  "\nraft set set: *\netcd register linearizable: *\n"
                                  "* register recovery: *\n");
  SeenFailures seen;
  EXPECT_THAT(all.absent(seen), IsEmpty());
  seen.add("raft register", Verdict::invalid, {{kStaleRead}});
  seen.add("raft register", Verdict::valid, {});
  seen.add("raft set", Verdict::unknown, {});
  const auto absent = all.absent(seen);
  ASSERT_EQ(absent.size(), 1U) << "no run of etcd, and none of a set that was decided";
  EXPECT_EQ(absent[0].line, "* register recovery: *");
  EXPECT_EQ(absent[0].number, 5U);
  EXPECT_EQ(absent[0].runs, 2U);
}

TEST(KnownFailures, WhatIsNoFailureIsRefusedWithItsLine) {
  for (const char* const line : {"raft register linearizable", "raft register: a read", "raft: x",
                                 "raft register a check: x", "raft register lin:"}) {
    const auto read = KnownFailures::parse(kFormerLine + "\n" + line);
    ASSERT_FALSE(read) << line;
    EXPECT_THAT(read.error().message, HasSubstr("line 2: '"));
  }
}

}  // namespace
}  // namespace faultline
