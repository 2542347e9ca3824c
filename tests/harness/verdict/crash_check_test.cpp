#include "harness/verdict/crashes/crash_check.hpp"

#include <gmock/gmock.h>

#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::crash_check_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr const char* kAbort = "was ended by signal 6";
constexpr const char* kFailedAssertion =
    "s: log.c:3: append: Assertion `i > 0' failed.\n"
    "-- faultline, at 3.000 s: it was ended by signal 6\n";

class CrashCheckTest : public StoredStory {
 protected:
  Report check() {
    notes_.clear();
    const CheckedRun& checked = run();
    return check_crashes(checked, Excuses(checked), notes_);
  }
  std::string verdict() { return said(check()); }
};

TEST_F(CrashCheckTest, ASignalIsAFailureWhateverTheFault) {
  story_.does(kSecond, "start-partition", "n1>n2")
      .dies(3 * kSecond, "n2", "was ended by signal 11");
  EXPECT_EQ(verdict(), "invalid: n2 was ended by signal 11 (SIGSEGV) at 3.0 s");
  EXPECT_EQ(check().findings.front().identity, "SIGSEGV");
  log("n2", kFailedAssertion);
  EXPECT_EQ(verdict(),
            "invalid: n2 was ended by signal 11 (SIGSEGV) at 3.0 s: s: log.c:3: append: Assertion "
            "`i > 0' failed.");
  EXPECT_THAT(check().text, HasSubstr("/n2.log:1 says:\n\n  s: log.c:3: append: "));
  const Finding finding = check().findings.front();
  EXPECT_EQ(finding.kind, "node-crashed");
  EXPECT_THAT(finding.nodes, ElementsAre("n2"));
  EXPECT_THAT(finding.events, ElementsAre(3));
}

TEST_F(CrashCheckTest, AShellHandsOnTheSignalOfWhatItRan) {
  story_.dies(3 * kSecond, "n1", "exited with status 139");
  EXPECT_EQ(verdict(), "invalid: n1 exited with status 139 (SIGSEGV) at 3.0 s");
}

TEST_F(CrashCheckTest, AnExitIsAFailureUnlessAFaultExplainsIt) {
  const Story exits = Story().dies(30 * kSecond, "n3", "exited with status 7");
  story_ = exits;
  EXPECT_EQ(verdict(), "invalid: n3 exited with status 7 at 30.0 s");
  EXPECT_EQ(check().findings.front().kind, "node-exited");
  story_.does(5 * kSecond, "kill", "n1").does(9 * kSecond, "start", "n1");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "that was long ago";
  story_ = Story(exits).does(5 * kSecond, "kill", "n1").does(25 * kSecond, "start", "n1");
  EXPECT_EQ(verdict(), "valid: ");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("n3 exited with status 7 at 30.0 s, which a fault may "
                                            "explain; its log: ")));
  log("n3",
      "panic: no entry 7\n\ngoroutine 1 [running]:\n"
      "-- faultline, at 30.000 s: it exited with status 7\n");
  EXPECT_EQ(verdict(), "invalid: n3 exited with status 7 at 30.0 s: panic: no entry 7");
}

TEST_F(CrashCheckTest, ANodeMayGiveUpWhileTcpBacksOff) {
  story_.does(kSecond, "start-partition").does(16 * kSecond, "stop-partition");
  story_.dies(31 * kSecond, "n3", "exited with status 7");
  EXPECT_EQ(verdict(), "valid: ");
}

TEST_F(CrashCheckTest, NoFaultMakesANodeGiveUpThatOnlyReadsMessages) {
  story_.does(kSecond, "start-partition").dies(2 * kSecond, "n3", "exited with status 1");
  rules_.uses_tcp = false;
  EXPECT_EQ(verdict(), "invalid: n3 exited with status 1 at 2.0 s");
}

TEST_F(CrashCheckTest, ANodeThatMayStayDownMayNotAccessMemoryWrongly) {
  rules_.may_stay_down = true;
  story_.does(kSecond, "healed").does(2 * kSecond, "restarted", "n2");
  story_.dies(3 * kSecond, "n2", "was ended by signal 11");
  story_.does(9 * kSecond, "node-down", Value::List{"n2", "", 0, Value::List{}});
  EXPECT_EQ(check().verdict, Verdict::invalid);
}

TEST_F(CrashCheckTest, AFaultThatDisturbsNoNodeExplainsNoExit) {
  const Story exits = Story().dies(3 * kSecond, "n3", "exited with status 7");
  for (const char* f : {"start-partition-clients", "compact", "defragment", "start-interrupt"}) {
    story_ = Story(exits).does(2 * kSecond, f);
    EXPECT_EQ(check().verdict, Verdict::invalid) << f;
  }
  story_ = Story(exits).does(2 * kSecond, "kill", "leader", "no such node now");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "it did nothing";
}

TEST_F(CrashCheckTest, OnlyErrorsOfItsOwnDiskExcuseAnAbort) {
  const Story aborts = Story().dies(3 * kSecond, "n2", kAbort);
  log("n2", kFailedAssertion);
  story_ = Story(aborts).does(kSecond, "fail-disk", "n1=slow n2=write-errors");
  EXPECT_EQ(verdict(), "valid: ");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("as its disk failed")));
  story_.does(1500 * kMillisecond, "restore-disk");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "it has been well for a while";
  story_ = Story(aborts).does(kSecond, "fail-disk", "n1=full n2=slow");
  EXPECT_THAT(verdict(), StartsWith("invalid: n2 was ended by signal 6 (SIGABRT)"));
}

TEST_F(CrashCheckTest, ADiskErrorExcusesOnlyTheReportsThatFollowItSoon) {
  log("n2",
      "-- faultline, at 0.500 s: started again\npanic: failed to create WAL\n\n"
      "goroutine 1 [running]:\n");
  story_.does(kSecond, "fail-disk", "n2=full").does(2 * kSecond, "restore-disk");
  for (const auto& [tenths, wanted] :
       {std::pair{7, Verdict::invalid}, {15, Verdict::valid}, {90, Verdict::invalid}}) {
    CheckedRun timed = run();
    timed.time_of_line = [at = tenths * kSecond / 10](const std::string&, std::size_t) {
      return std::optional(at);
    };
    EXPECT_EQ(check_crashes(timed, Excuses(timed), notes_).verdict, wanted) << tenths;
  }
}

TEST_F(CrashCheckTest, ASlowDiskMayMakeANodeGiveUp) {
  story_.does(kSecond, "fail-disk", "n2=slow").dies(3 * kSecond, "n2", "exited with status 1");
  EXPECT_EQ(verdict(), "valid: ");
}

TEST_F(CrashCheckTest, SlowSyncsExcuseAnExitButNoFailedAssertion) {
  story_.does(kSecond, "slow-disk", "n2=500").dies(3 * kSecond, "n2", "exited with status 1");
  EXPECT_EQ(verdict(), "valid: ");
  log("n2", kFailedAssertion);
  EXPECT_EQ(check().verdict, Verdict::invalid);
}

TEST_F(CrashCheckTest, NoFaultExcusesAnErrorOfMemory) {
  story_.does(kSecond, "fail-disk", "n2=full");
  log("n2", "-- faultline, at 2.000 s: resumed\nWARNING: DATA RACE\n");
  EXPECT_EQ(check().verdict, Verdict::invalid);
  log("n2",
      "==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x60\n"
      "-- faultline, at 3.000 s: it exited with status 1\n");
  story_.dies(3 * kSecond, "n2", "exited with status 1");
  EXPECT_THAT(verdict(), HasSubstr("invalid: n2 exited with status 1 at 3.0 s: ==7==ERROR"));
}

TEST_F(CrashCheckTest, ABusyMachineLeavesAnExitOpenAndExcusesNoCrash) {
  const Story busy = Story().starves(0, 10 * kSecond, 900 * kMillisecond);
  story_ = Story(busy).dies(9 * kSecond, "n3", "exited with status 7");
  EXPECT_THAT(verdict(), StartsWith("unknown: n3 exited with status 7 at 9.0 s; but the machine"));
  EXPECT_EQ(check().doubts.front().kind, DoubtKind::busy_machine);
  story_ = Story(busy).dies(9 * kSecond, "n3", kAbort);
  EXPECT_EQ(check().verdict, Verdict::invalid);
}

TEST_F(CrashCheckTest, ALeaderThatIsCutOffMayRemoveANodeButDoesNotBringItBack) {
  story_.does(5 * kSecond, "cut-and-change", Value::List{"remove", "n2", "n1", 3000});
  story_.does(9 * kSecond, "cut-and-change", Value::List{"add-voter", "n2", "n1 n2", 3000});
  story_.dies(30 * kSecond, "n2", "was ended by signal 6");
  EXPECT_EQ(verdict(), "valid: ");
  story_.dies(31 * kSecond, "n1", "was ended by signal 6");
  EXPECT_EQ(check().verdict, Verdict::invalid);
}

TEST_F(CrashCheckTest, ANodeThatWasRemovedMayEndAsItLikes) {
  log("n2",
      "panic: no such member\n\ngoroutine 1 [running]:\n"
      "-- faultline, at 30.000 s: it exited with status 2\n");
  story_.does(5 * kSecond, "change-members", Value::List{"remove", "n2"});
  const Story removed = story_;
  story_.dies(30 * kSecond, "n2", "exited with status 2");
  EXPECT_EQ(verdict(), "valid: ");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("after it had been removed from the cluster")));
  story_.does(9 * kSecond, "change-members", Value::List{"add-voter", "n2"});
  EXPECT_EQ(check().verdict, Verdict::invalid);
  story_ = Story(removed).does(9 * kSecond, "restore-members");
  story_.dies(30 * kSecond, "n2", "exited with status 2");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "that has added it, too";
  story_ = Story(removed).dies(30 * kSecond, "n2", "was ended by signal 11");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "but not by a wrong access to memory";
}

TEST_F(CrashCheckTest, ANodeMayGiveUpLongAfterItsDiskReturnedWrongData) {
  const Story begun = Story().does(kSecond, "start-corruption", "n2=old-blocks");
  story_ = Story(begun).does(2 * kSecond, "stop-corruption", Value::List{"", 0});
  story_.dies(30 * kSecond, "n2", kAbort);
  EXPECT_EQ(check().verdict, Verdict::invalid) << "no read was damaged";
  const Story corrupted = Story(begun).does(2 * kSecond, "stop-corruption", Value::List{"", 1});
  story_ = Story(corrupted).dies(30 * kSecond, "n2", kAbort);
  EXPECT_EQ(verdict(), "valid: ");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("as its disk failed")));
  story_ = Story(corrupted).dies(30 * kSecond, "n1", kAbort);
  EXPECT_EQ(check().verdict, Verdict::invalid) << "its disk was intact";
  story_ = Story(corrupted).dies(30 * kSecond, "n2", "was ended by signal 11");
  EXPECT_EQ(check().verdict, Verdict::invalid) << "it has trusted the data";
}

TEST_F(CrashCheckTest, AnExitWithStatus0IsNoted) {
  story_.dies(30 * kSecond, "n3", "exited with status 0");
  EXPECT_EQ(verdict(), "valid: ");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("n3 exited with status 0 at 30.0 s; its log")));
}

TEST_F(CrashCheckTest, AMachineWithoutMemoryLeavesItOpen) {
  story_.dies(30 * kSecond, "n3", "was ended by signal 9, as there was no memory left");
  EXPECT_EQ(check().doubts.front().kind, DoubtKind::out_of_memory);
  story_ = Story().dies(30 * kSecond, "n3", "was ended by signal 9");
  EXPECT_EQ(check().verdict, Verdict::invalid);
  plan_.environment = "ssh";
  EXPECT_THAT(verdict(),
              HasSubstr("unknown: n3 was ended by signal 9 (SIGKILL) at 30.0 s: perhaps"));
}

TEST_F(CrashCheckTest, AProgramMayLiveOnAfterItsFailure) {
  log("n1",
      "-- faultline, at 1.000 s: starting s\nWARNING: DATA RACE\n"
      "Read at 0x00c000094018 by goroutine 6:\n  main.apply()\n");
  EXPECT_EQ(verdict(),
            "invalid: n1 reported a failure after 1.0 s: WARNING: DATA RACE in main.apply()");
  EXPECT_THAT(notes_, IsEmpty());
}

TEST_F(CrashCheckTest, EachPanicIsAFindingWhateverItsNumbers) {
  const auto panics = [&](const char* node, const char* message, const char* function) {
    log(node, fmt::format("panic: {}\n\ngoroutine 1 [running]:\npanic({{0x4a, 0x1}})\n"
                          "\t/go/src/runtime/panic.go:884 +0x212\n{}(0xc000, 0x7)\n"
                          "\t/src/log.go:12 +0x1d\n",
                          message, function));
  };
  panics("n1", "no entry 7", "main.(*Log).apply");
  panics("n2", "no entry 912", "main.(*Log).apply");
  panics("n3", "no entry 7", "main.restore");
  const std::vector<Finding> findings = check().findings;
  ASSERT_EQ(findings.size(), 2U);
  EXPECT_EQ(findings[0].identity, "panic: no entry # in main.(*Log).apply");
  EXPECT_EQ(findings[1].identity, "panic: no entry # in main.restore");
}

TEST_F(CrashCheckTest, TheTargetSaysWhatElseCounts) {
  story_.dies(30 * kSecond, "n3", "exited with status 7");
  rules_.restarts = true;
  EXPECT_EQ(verdict(), "valid: ") << "it is started again";
  log("n1", "torn page\npanic: bye\n");
  rules_.patterns = {{"torn page"}, {"bye"}};
  EXPECT_EQ(verdict(), "invalid: n1 reported a failure after 0.0 s: torn page");
  rules_.patterns.also.clear();
  EXPECT_EQ(verdict(), "valid: ");
}

}  // namespace
}  // namespace faultline::crash_check_test
