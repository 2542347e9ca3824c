// Whole virtual worlds, whose controller is this test program itself (inside.cpp).
#include "harness/environments/virtual/virtual_run.hpp"

#include <gmock/gmock.h>

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <set>

#include "tests/harness/environments/virtual/inside.hpp"

namespace faultline::virtual_time {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class VirtualRunTest : public ::testing::Test {
 protected:
  VirtualRunTest() {
    std::string name = (std::filesystem::temp_directory_path() / "virtual-XXXXXX").string();
    directory_ = ::mkdtemp(name.data());
  }
  void SetUp() override {
    const auto tried = run("DoNothing");
    const std::string why = tried ? "" : tried.error().message;
    if (why.find("cannot be made here") != std::string::npos) GTEST_SKIP() << why;
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  Result<VirtualEnd> run(const std::string& what, std::uint64_t seed = 1) {
    return run_in_virtual_time({.nodes = 2,
                                .seed = seed,
                                .latency = kMillisecond,
                                .disks_fail = what.starts_with("disk"),
                                .directory = directory_,
                                .arguments = {"inside", what}},
                               [this] { return std::filesystem::exists(directory_ + "/stop"); });
  }
  std::string said(const std::string& what) {
    const auto end = run(what);
    if (!end) return end.error().message;
    return end->status == 0 ? end->said : end->said + " status " + std::to_string(end->status);
  }

  std::string directory_;
};

TEST_F(VirtualRunTest, TheSameSeedIsTheSameRun) {
  const auto first = run("chance");
  const auto second = run("chance");
  const auto other = run("chance", 2);
  ASSERT_TRUE(first && second && other) << first.error().message;
  EXPECT_EQ(first->status, 0) << first->said;
  EXPECT_EQ(first->said, second->said);
  EXPECT_EQ(first->fingerprint, second->fingerprint);
  EXPECT_NE(first->said, other->said);
  EXPECT_EQ(first->forced, 0U);
}

TEST_F(VirtualRunTest, WhoSpinsLetsOthersRun) {
  const auto end = run("spin");
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said, "done");
  EXPECT_EQ(end->forced, 0U);
}

TEST_F(VirtualRunTest, AThreadThatSpinsWithoutPauseIsInterruptedAtAPointThatRepeats) {
  const auto end = run("spin on");
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_THAT(end->said, HasSubstr("done at "));
  EXPECT_EQ(end->forced, 0U);
  EXPECT_EQ(said("spin on"), end->said) << "it is interrupted at the same instruction";
}

TEST_F(VirtualRunTest, WhoHasMuchToDoIsNotInterrupted) {
  // A second of work on this machine, however fast it is; the limit is five.
  int millions = 0;
  for (const std::clock_t begin = std::clock(); std::clock() - begin < CLOCKS_PER_SEC / 10;) {
    compute(1);
    millions += 10;
  }
  const auto end = run("compute " + std::to_string(millions));
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->forced, 0U);
  EXPECT_THAT(end->busy, ElementsAre(testing::Key("faultline on the client machine")));
}

TEST(Slowness, ALongRunThatWasSlowerThanRealTimeNamesTheBusiestPrograms) {
  VirtualEnd end;
  end.run_time = 15 * kSecond;
  end.busy = {{"a on n1", kSecond},
              {"b on n1", 14 * kSecond},
              {"c on n2", 2 * kSecond},
              {"d on n3", 3 * kSecond}};
  EXPECT_EQ(explain_slowness(end),
            "15.0 s of virtual time took 20 s; the busiest programs were b on n1 (70 %), "
            "d on n3 (15 %), c on n2 (10 %)");
  end.run_time = 21 * kSecond;
  EXPECT_EQ(explain_slowness(end), "");
  end.run_time = kSecond;
  end.busy = {{"a on n1", 9 * kSecond}};
  EXPECT_EQ(explain_slowness(end), "") << "nobody has waited long";
}

TEST_F(VirtualRunTest, AStandstillIsSaid) {
  EXPECT_THAT(said("wait"), HasSubstr("every program waits"));
}

TEST_F(VirtualRunTest, PowerFailsWithWhatWasNotSynced) {
  EXPECT_EQ(said("power"), "[safe\n][safe\nlost\n]") << "sometimes the end is lost, sometimes not";
}

TEST_F(VirtualRunTest, AFileThatWasReplacedIsOldOrNewButNeverEmpty) {
  EXPECT_EQ(said("power after a rename"), "[new\n][old\n]");
}

TEST_F(VirtualRunTest, BrokenDisksGiveErrorsUntilTheyAreHealed) {
  EXPECT_EQ(said("disk faults"),
            "read-errors: read 5; write-errors: append 5, overwrite 5; sync-errors: sync 5; "
            "full: append 28; slow: took long; none: ; ");
}

TEST_F(VirtualRunTest, CorruptDisksDamageOnlySyncedFilesAndOnlyUntilTheyAreHealed) {
  EXPECT_EQ(said("disk corruption"),
            "flipped-bits: synced file: flipped intact; other file: intact; all reads agree\n"
            "healed: synced file: intact; other file: intact; all reads agree\n"
            "old-blocks: synced file: intact old; other file: intact; all reads agree\n"
            "healed: synced file: intact; other file: intact; all reads agree\n");
}

TEST_F(VirtualRunTest, ClocksRunAtTheirOwnRateAndPausedProgramsNotAtAll) {
  EXPECT_EQ(said("skew"), "11 20 0");
}

TEST_F(VirtualRunTest, TimersFollowTheClockOfTheirHost) {
  EXPECT_EQ(said("skew timer"), "10 20");
}

TEST_F(VirtualRunTest, WhoWaitsByTheTimeOfDaySeesItJumpAndOthersDoNot) {
  EXPECT_EQ(said("step"), "condition 120, monotonic 20, sleep 120, timerfd 120, 480 ahead");
}

TEST_F(VirtualRunTest, ProgramsHavePosixTimers) {
  EXPECT_EQ(said("timers"), "5 7 true");
}

TEST_F(VirtualRunTest, ProgramsHaveTheKernelsAsynchronousCalls) {
  EXPECT_EQ(said("asynchronous"), "11110 hello 2 true");
}

TEST_F(VirtualRunTest, NobodyFindsAnAddressThatNoProgramCanUse) {
  EXPECT_EQ(said("sh cat /proc/net/if_inet6 2>/dev/null; echo done"), "done\n");
}

TEST_F(VirtualRunTest, ASendMayHaveALimit) {
  EXPECT_EQ(said("send"), "true 3");
}

TEST_F(VirtualRunTest, ACutEndsConnectionsAsTheirOptionsSay) {
  EXPECT_EQ(said("cut"), "keepalive: timeout after 27 s\nuser timeout: timeout after 10 s\n");
}

TEST_F(VirtualRunTest, EachNodeHasATmpOfItsOwn) {
  EXPECT_EQ(said("tmp"), "faultline-1 faultline-named seen false");
}

TEST_F(VirtualRunTest, SocketsShareAnAddressIfTheySaySoAndKnowWhoTheirPeerIs) {
  EXPECT_EQ(said("share"), "true 1 -1 true 20 1 -1");
}

TEST_F(VirtualRunTest, ProgramsHandFilesToOneAnother) {
  EXPECT_EQ(said("hand over"),
            "pipe: written by another; file: at 3 of abcdef; 2 of 2 fit; bad: 9");
}

TEST_F(VirtualRunTest, UnixSocketsSendDatagramsAndSayWhoSentThem) {
  EXPECT_EQ(said("datagrams"), "hello from this process, 3 of 5 bytes, nobody there: 111");
}

TEST_F(VirtualRunTest, AHostHasANameAndAnAddressOfItsOwn) {
  EXPECT_EQ(said("addresses"),
            "clients is 10.99.0.200, lo 127.0.0.1 255.0.0.0, eth0 10.99.0.200 255.255.255.0, "
            "eth0 10.99.0.200, 2 in all");
  EXPECT_EQ(said("sh uname -nr; cat /etc/hostname; getent hosts n2 | tr -s \" \""),
            "clients 6.1.0\nclients\n10.99.0.2 n2\n");
}

TEST_F(VirtualRunTest, FilesAndProcessorsKeepVirtualTime) {
  EXPECT_EQ(said("times"), "7 2 2, 60 0, 0 s asleep");
}

TEST_F(VirtualRunTest, AQueuedSignalWakesItsReceiverAndBringsItsValue) {
  EXPECT_EQ(said("queue"), "42");
}

TEST_F(VirtualRunTest, FilesHaveExtendedAttributesIfTheKernelHasThem) {
  const std::string colour = said("attributes");
  if (colour == "not supported") GTEST_SKIP() << "this kernel has no attributes on files in memory";
  EXPECT_EQ(colour, "green");
}

TEST_F(VirtualRunTest, ARefusedCallIsReported) {
  const auto end = run("io_uring");
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said, "true");
  EXPECT_THAT(end->refusals, ElementsAre(testing::EndsWith(": io_uring")));
}

TEST_F(VirtualRunTest, ARaceThatNeedsAnInterruptionShowsAndComesBack) {
  for (std::uint64_t seed = 1;; ++seed) {
    ASSERT_LE(seed, 50U) << "no seed interrupted a thread between reading and writing";
    const auto end = run("interrupt", seed);
    ASSERT_TRUE(end) << end.error().message;
    ASSERT_THAT(end->said, HasSubstr(" lost"));
    if (end->said == "0 lost") continue;
    const auto again = run("interrupt", seed);
    ASSERT_TRUE(again) << again.error().message;
    EXPECT_EQ(again->said, end->said);
    EXPECT_EQ(again->fingerprint, end->fingerprint);
    break;
  }
}

TEST_F(VirtualRunTest, SocketsAreInTheTablesOfTheirHost) {
  const std::string table = said("tables");
  EXPECT_THAT(table, HasSubstr(": C800630A:0FA0 00000000:0000 0A "));
  EXPECT_THAT(table, HasSubstr(": 00000000000000000000000000000000:0FA1 "));
  EXPECT_THAT(table, HasSubstr("the same file"));
  EXPECT_EQ(said("tables"), table);
}

TEST_F(VirtualRunTest, WhoWritesForNobodyIsToldBySignal) {
  EXPECT_EQ(said("sh yes | head -n 1; (sleep 1; echo x; echo $? >&2) | true; echo done"),
            "y\ndone\n");
}

TEST_F(VirtualRunTest, APipeIsAFileByItsDescriptorOrByItsName) {
  const auto bash = [&](const std::string& script) {
    return said("sh exec bash -c '" + script + "' 2>&1");
  };
  EXPECT_EQ(bash("cat <(echo one; sleep 1; echo two)"), "one\ntwo\n");
  EXPECT_EQ(bash("source <(echo x=3); echo $x"), "3\n");
  EXPECT_EQ(bash("echo piped | cat /dev/stdin; echo more | cat /proc/self/fd/0"), "piped\nmore\n");
  EXPECT_EQ(bash("echo out > >(cat >&2); sleep 1; echo again | tee >(cat >/dev/null) | wc -c"),
            "out\n6\n");
  EXPECT_EQ(bash("cd /dev/shm; mkfifo p; (sleep 1; echo a; echo b) >p & cat p; cat p & echo c >p; "
                 "wait; exec 3<>p; echo d >&3; read -u 3 x; echo $x; rm p"),
            "a\nb\nc\nd\n");
}

TEST_F(VirtualRunTest, ProgramsStopOneAnother) {
  EXPECT_EQ(
      said("sh (while true; do sleep 1; echo tick; done) & sleep 2.5; kill -STOP $!; sleep 5; "
           "echo still; kill -CONT $!; sleep 1.5; kill $!; echo done"),
      "tick\ntick\nstill\ntick\ntick\ndone\n");
}

TEST_F(VirtualRunTest, ProgramsHaveTheirPipesAndLogs) {
  EXPECT_EQ(said("talk"), "got hello\n3 trouble p1: trouble\n");
}

TEST_F(VirtualRunTest, ShellsWaitAndSignalAsTheyDoElsewhere) {
  EXPECT_EQ(said("sh sleep 0.1 & wait $!; echo done"), "done\n");
  EXPECT_EQ(said("sh trap '' CHLD; true & sleep 1 & wait; echo done"), "done\n");
  EXPECT_EQ(said("sh trap 'echo told; exit' TERM; (sleep 1; kill $$) & wait"), "told\n");
  EXPECT_EQ(said("sh setsid sh -c 'sleep 100 & kill -9 0'; echo done"), "Killed\ndone\n");
  EXPECT_EQ(said("sh cd /dev/shm; exec 9>f; flock 9; flock f echo second & sleep 1; echo first; "
                 "flock -u 9; wait; rm f"),
            "first\nsecond\n");
  EXPECT_EQ(said("sh date +%Y; cat /proc/sys/kernel/random/uuid | wc -c"), "2026\n37\n");
}

TEST_F(VirtualRunTest, HostsHaveOneProcessorOrTwo) {
  std::set<std::string> seen;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const auto end = run("sh nproc", seed);
    ASSERT_TRUE(end) << end.error().message;
    seen.insert(end->said);
  }
  EXPECT_THAT(seen, ElementsAre("1\n", "2\n"));
}

TEST_F(VirtualRunTest, CallsAreAnsweredWithinProgramsAsByAStop) {
  const auto end = run("answers");
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said,
            "exchange same, fill same, wake same, nowhere same, messages same, tell same, "
            "wait same, filtered same");
  const auto with_stops = run("answers by stops");
  ASSERT_TRUE(with_stops) << with_stops.error().message;
  EXPECT_EQ(with_stops->said, end->said);
  EXPECT_LT(end->stops * 4, with_stops->stops * 3) << "half of the calls are made with stops there";
}

TEST_F(VirtualRunTest, AFileGetsItsLengthWithoutMemory) {
  EXPECT_EQ(
      said("sh cd /dev/shm; fallocate -l 30000 f; stat -c '%s %b' f; fallocate -n -l 90000 f; "
           "fallocate -o 100 -l 10 f; wc -c <f; fallocate -l 10 none/f 2>/dev/null || echo no"),
      "30000 0\n30000\nno\n");
}

TEST_F(VirtualRunTest, WhatProcSaysOfAProcessIsTheSameInEveryRun) {
  const char* const look = "sh cat /proc/self/stat /proc/$$/status /proc/self/statm /proc/self/io";
  const std::string first = said(look);
  EXPECT_THAT(first, HasSubstr("(cat) S"));
  EXPECT_THAT(first, HasSubstr("VmRSS:\t    1000 kB"));
  EXPECT_EQ(said(look), first);
  // Nor where the run is stored.
  EXPECT_EQ(said("sh cat /proc/mounts /etc/mtab /proc/self/mountinfo | grep -c vda1"), "3\n");
  EXPECT_EQ(said("sh cat /proc/mounts /proc/$$/mountinfo | wc -l; cat /proc/self/cgroup"),
            "4\n0::/\n");
}

TEST_F(VirtualRunTest, AProgramWithThreadsMayBecomeAnother) {
  EXPECT_EQ(said("exec"), "another\n");
}

TEST_F(VirtualRunTest, AControllerThatIsToStopGetsSigterm) {
  const auto end =
      run("sh trap 'echo told; exit 3' TERM; : >/mnt/run/stop; while true; do sleep 1; done");
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said, "told\n");
  EXPECT_EQ(end->status, 3);
}

}  // namespace
}  // namespace faultline::virtual_time

int main(int argc, char** argv) {
  if (argc == 3 && std::string_view(argv[1]) == "inside") {
    return faultline::virtual_time::run_inside(argv[2]);
  }
  testing::InitGoogleMock(&argc, argv);
  return RUN_ALL_TESTS();
}
