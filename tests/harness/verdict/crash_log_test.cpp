// The logs are what real programs printed: Go 1.19, Rust 1.9x, gcc 12, Java 17, Python 3.11,
// Node.js 20, Erlang 25.
#include "harness/verdict/crashes/crash_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/verdict/crashes/crash_form.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

class CrashLogTest : public testing::Test {
 protected:
  CrashLog read(const std::string& text, const CrashPatterns& patterns = {}) const {
    spill(folder_ / "n1.log", text);
    return read_crash_log(folder_ / "n1.log", patterns);
  }
  // The headlines of what it finds.
  std::vector<std::string> found(const std::string& text,
                                 const CrashPatterns& patterns = {}) const {
    std::vector<std::string> headlines;
    for (const LoggedCrash& crash : read(text, patterns).crashes) {
      headlines.push_back(headline_of(crash.report));
    }
    return headlines;
  }

  const ScratchDirectory folder_;
};

constexpr const char* kThreadOfPython = R"(Exception in thread Thread-1 (work):
Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 1045, in _bootstrap_inner
    self.run()
  File "/srv/store.py", line 3, in work
    return d["missing"]
           ~^^^^^^^^^^^
KeyError: 'missing'
)";

constexpr const char* kNodeJs = R"(/srv/store.js:2
function apply(entry) { return entry.index.value; }
                                           ^

TypeError: Cannot read properties of undefined (reading 'value')
    at apply (/srv/store.js:2:44)
    at Timeout._onTimeout (/srv/store.js:3:18)

Node.js v20.20.2
)";

TEST_F(CrashLogTest, AnEndIsSeenAfterALineWithoutALineFeed) {
  const CrashLog log = read("no config\nbye...-- faultline, at 2.000 s: it exited with status 1\n");
  ASSERT_EQ(log.ends.size(), 1U);
  EXPECT_THAT(log.ends[0].report, ElementsAre("no config", "bye..."));
  EXPECT_EQ(log.ends[0].line, 2U);
}

TEST_F(CrashLogTest, KnowsTheFormsOfEachLanguage) {
  EXPECT_THAT(found("panic: runtime error: index out of range [5] with length 3\n\n"
                    "goroutine 1 [running]:\nmain.apply(...)\n\t/srv/store.go:4\n"),
              ElementsAre("panic: runtime error: index out of range [5] with length 3"));
  EXPECT_THAT(found("fatal error: concurrent map writes\n\ngoroutine 6 [running]:\n"),
              ElementsAre("fatal error: concurrent map writes"));
  EXPECT_THAT(found("==================\nWARNING: DATA RACE\nRead at 0x00c000094018 by goroutine "
                    "6:\n  main.apply()\n      /srv/store.go:3 +0x39\n"),
              ElementsAre("WARNING: DATA RACE in main.apply()"));
  EXPECT_THAT(found("2026/12/22 01:43:04 http: panic serving 127.0.0.1:39502: runtime error: out "
                    "of range\ngoroutine 22 [running]:\n"),
              ElementsAre("http: panic serving 127.0.0.1:39502: runtime error: out of range"));
  EXPECT_THAT(
      found("\nthread 'main' (9491) panicked at src/main.rs:2:88:\nindex out of bounds: the "
            "len is 3 but the index is 5\nnote: run with `RUST_BACKTRACE=1`\n"),
      ElementsAre("thread 'main' (9491) panicked at src/main.rs:2:88: index out of bounds: "
                  "the len is 3 but the index is 5"));
  EXPECT_THAT(found("thread 'main' panicked at 'no quorum', src/main.rs:2:5\n"),
              ElementsAre("thread 'main' panicked at 'no quorum', src/main.rs:2:5"));
  EXPECT_THAT(found("a: a.c:3: main: Assertion `c > 5' failed.\n"),
              ElementsAre("a: a.c:3: main: Assertion `c > 5' failed."));
  EXPECT_THAT(found("terminate called after throwing an instance of 'std::out_of_range'\n"
                    "  what():  index 7\n"),
              ElementsAre("terminate called after throwing an instance of 'std::out_of_range', "
                          "what():  index 7"));
  EXPECT_THAT(found("Exception in thread \"applier\" java.lang.IllegalStateException: torn\n"
                    "\tat J.lambda$main$0(J.java:1)\n"),
              ElementsAre("Exception in thread \"applier\" java.lang.IllegalStateException: torn"));
  EXPECT_THAT(found(kThreadOfPython),
              ElementsAre("Exception in thread Thread-1 (work): KeyError: 'missing'"));
  EXPECT_THAT(found(kNodeJs),
              ElementsAre("TypeError: Cannot read properties of undefined (reading 'value')"));
  EXPECT_THAT(found("{\"Kernel pid terminated\",application_controller,killed}\n"),
              ElementsAre("{\"Kernel pid terminated\",application_controller,killed}"));
}

TEST_F(CrashLogTest, KnowsTheReportsOfSanitizers) {
  for (const char* line :
       {"==9370==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000014",
        "==9393==ERROR: LeakSanitizer: detected memory leaks",
        "WARNING: ThreadSanitizer: data race (pid=9335)",
        "u.cpp:3:41: runtime error: signed integer overflow: 2147483647 + 1 cannot be "
        "represented"}) {
    EXPECT_THAT(found(std::string("serving\n") + line + "\n"), ElementsAre(line));
  }
}

TEST_F(CrashLogTest, AnExceptionThatEndsATaskCountsIfItIsAMistakeOfTheProgram) {
  const std::string frames =
      "Traceback (most recent call last):\n  File \"/srv/a.py\", line 3, in apply\n    log[1]\n";
  const char* const of_callback =
      "12:19:41,389 ERROR asyncio: Exception in callback cb() at a.py:4\nhandle: <Handle cb()>\n"
      "source_traceback: Object created at (most recent call last):\n"
      "  File \"/srv/a.py\", line 15, in <module>\n    asyncio.run(main())\n";
  const std::string handled = "ERROR:root:cannot apply\n" + frames + "KeyError: 1\n";
  for (const std::string beginning :
       {"Task exception was never retrieved\nfuture: <Task finished name='Task-2'>\n", of_callback,
        "Future exception was never retrieved\nfuture: <Future finished>\n",
        "Unhandled exception in client_connected_cb\ntransport: <_SelectorSocketTransport fd=9>\n",
        "Fatal error: protocol.data_received() call failed.\nprotocol: <Peer>\ntransport: <T>\n",
        "Exception ignored in thread started by: <function cb at 0x7f>\n",
        "Process Process-1:\n"}) {
    SCOPED_TRACE(beginning);
    const CrashLog log = read(beginning + frames + "IndexError: out of range\nserving\n");
    ASSERT_EQ(log.crashes.size(), 1U);
    EXPECT_TRUE(log.crashes[0].is_programming_error);
    EXPECT_EQ(place_of(log.crashes[0].report), "a.py:3");
    EXPECT_THAT(found(beginning + frames + "AssertionError\n"),
                ElementsAre(testing::EndsWith(": AssertionError")));
    EXPECT_THAT(found(beginning + frames + "ConnectionResetError: [Errno 104]\n"), IsEmpty());
    EXPECT_THAT(found(beginning + frames + "asyncio.exceptions.IncompleteReadError: 0\n"),
                IsEmpty());
    // The program has handled this one itself.
    EXPECT_THAT(found(beginning + handled), IsEmpty());
  }
}

// Servers log exceptions that they handled with their traces, under partitions all the time.
TEST_F(CrashLogTest, AnExceptionThatWasHandledIsNone) {
  EXPECT_THAT(
      found("2026-12-22 01:41:00,123 [myid:1] - WARN  [QuorumPeer:Learner@275] - Unexpected "
            "exception\njava.net.ConnectException: Connection refused (Connection refused)\n"
            "\tat java.base/java.net.PlainSocketImpl.socketConnect(Native Method)\n"
            "ERROR:root:cannot apply\nTraceback (most recent call last):\n"
            "  File \"/srv/store.py\", line 3, in work\n    return d[1]\nKeyError: 1\n"
            "----------------------------------------\n"
            "Exception occurred during processing of request from ('10.99.0.2', 41022)\n"
            "WARN: we do not panic: all is well\nclient said: 'fatal error: none'\n"
            "==4==LeakSanitizer has encountered a fatal error.\n"),
      IsEmpty());
}

TEST_F(CrashLogTest, TellsWhatAProgramPrintedBeforeItEnded) {
  const CrashLog log = read(
      "-- faultline, at 0.010 s: starting server\nserving\n"
      "-- faultline, at 2.000 s: it was ended by signal 11\n"
      "-- faultline, at 3.000 s: starting server\n"
      "panic: no entry 7\n\ngoroutine 1 [running]:\nmain.main()\n"
      "-- faultline, at 4.500 s: it exited with status 2\n"
      "-- faultline, at 5.000 s: starting server\n"
      "Traceback (most recent call last):\n  File \"/srv/store.py\", line 7, in <module>\n"
      "    main()\nValueError: entry 7 is not there\n"
      "-- faultline, at 6.000 s: it exited with status 1\n");
  ASSERT_EQ(log.ends.size(), 3U);
  EXPECT_FALSE(log.ends[0].explains);
  EXPECT_THAT(log.ends[0].report, ElementsAre("serving"));
  EXPECT_EQ(log.ends[0].noted, 2 * kSecond);
  EXPECT_TRUE(log.ends[1].explains);
  EXPECT_EQ(log.ends[1].crash, 5U);
  EXPECT_THAT(log.ends[1].report,
              ElementsAre("panic: no entry 7", "", "goroutine 1 [running]:", "main.main()"));
  EXPECT_EQ(headline_of(log.ends[2].report), "ValueError: entry 7 is not there");
  ASSERT_EQ(log.crashes.size(), 1U);
  EXPECT_EQ(log.crashes[0].after, 3 * kSecond);
  EXPECT_EQ(log.crashes[0].before, 4'500 * kMillisecond);
}

TEST_F(CrashLogTest, AnExceptionOfConnectionsMayBeAWayToGiveUp) {
  const CrashLog log = read(
      "Exception in thread \"main\" java.net.ConnectException: Connection "
      "refused\n\tat J.main(J.java:1)\n" +
      std::string(kThreadOfPython));
  ASSERT_EQ(log.crashes.size(), 2U);
  EXPECT_TRUE(log.crashes[0].may_be_giving_up);
  EXPECT_FALSE(log.crashes[1].may_be_giving_up);
}

TEST_F(CrashLogTest, PatternsOfTheTargetAddAndIgnore) {
  const std::string text = "store: checksum mismatch in block 7\npanic: leaving\n";
  EXPECT_THAT(found(text), ElementsAre("panic: leaving"));
  EXPECT_THAT(found(text, {{"checksum mismatch"}, {"panic: leaving"}}),
              ElementsAre("store: checksum mismatch in block 7"));
}

// Go's server goes on after "http: panic serving", but not after a panic that nobody caught.
TEST_F(CrashLogTest, AnIgnoredFailureExplainsOnlyTheEndThatFollowsFromIt) {
  std::string survived = "2026/12/22 http: panic serving 127.0.0.1:9: oops\n";
  for (int i = 0; i < 20; ++i) survived += "\t/usr/lib/go/src/net/http/server.go:1850\n";
  const std::string end = "-- faultline, at 3.250 s: it exited with status 2\n";
  const CrashLog other = read(survived + "panic: lost a write\n" + end, {{}, {"panic serving"}});
  ASSERT_EQ(other.ends.size(), 1U);
  EXPECT_FALSE(other.ends[0].ignored);
  std::string traces = "panic: leaving\n";
  for (int i = 0; i < 50; ++i)
    traces += "\ngoroutine 7 [running]:\nmain.apply()\n\t/app/main.go:7\n";
  const CrashLog same = read(traces + end, {{}, {"panic: leaving"}});
  ASSERT_EQ(same.ends.size(), 1U);
  EXPECT_TRUE(same.ends[0].ignored);
}

TEST_F(CrashLogTest, LongLogsAndLongLinesAreReadInPieces) {
  std::string text;
  for (int i = 0; i < 200'000; ++i) text += "all is well, as it was before\n";
  text += std::string(1 << 20, 'x') + "\npanic: at last\n";
  for (int i = 0; i < 1000; ++i) text += "\npanic: again\n" + std::string(16, '\n');
  const CrashLog log = read(text);
  ASSERT_EQ(log.crashes.size(), 20U);
  EXPECT_EQ(log.crashes[0].line, 200'002U);
  EXPECT_THAT(log.crashes[0].report.front(), StartsWith("panic: at last"));
  EXPECT_THAT(read_crash_log(folder_ / "none.log", {}).crashes, IsEmpty());
}

TEST(TopFrame, IsTheInnermostFunctionOfTheProgram) {
  EXPECT_EQ(top_frame_of({"==7==ERROR: AddressSanitizer: heap-use-after-free", "READ of size 4",
                          "    #0 0x55 in apply /src/log.c:7", "    #1 0x66 in main /src/a.c:3"}),
            "apply");
  EXPECT_EQ(top_frame_of(
                {"Traceback (most recent call last):", "  File \"a.py\", line 9, in <module>",
                 "    main()", "  File \"a.py\", line 3, in apply", "    log[7]", "KeyError: 7"}),
            "apply");
  EXPECT_EQ(top_frame_of({"Exception in thread \"main\" java.lang.IllegalStateException",
                          "\tat store.Log.apply(Log.java:7)", "\tat store.Main.main(Main.java:3)"}),
            "store.Log.apply");
  EXPECT_EQ(top_frame_of({"s: log.c:3: append: Assertion `i > 0' failed."}), "");
}

}  // namespace
}  // namespace faultline
