// Programs beside the nodes' own, in a real environment.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include "harness/core/tools/run_command.hpp"
#include "harness/environments/linux/limited_log.hpp"
#include "tests/harness/environments/local/local_run.hpp"

namespace faultline::local {
namespace {

using testing::HasSubstr;
using testing::Not;

class ProgramTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {  // programs have what the environment was made with
    ::setenv("FAULTLINE_OURS", "ours", 1);
    ::setenv("http_proxy", "http://proxy", 1);
  }
  static void TearDownTestSuite() { ::unsetenv("http_proxy"); }

  void SetUp() override {
    if (!run_.prepared()) GTEST_SKIP() << run_.prepared().error().message;
  }

  Result<Finished> run_to_end(ProgramStart start, Duration timeout = 10 * kSecond) {
    return run_.run(
        run_command(run_.programs(), run_.environment().clock(), std::move(start), timeout));
  }
  static ProgramStart script(const std::string& text) {
    ProgramStart start;
    start.argv = {"sh", "-c", text};
    return start;
  }

  LocalRun run_{2};
};

TEST_F(ProgramTest, ACommandSaysHowItEndedAndWhatItSaid) {
  const auto done = run_to_end(script("echo out; echo first >&2; echo last >&2; exit 3"));
  ASSERT_TRUE(done);
  EXPECT_EQ(done->status, 3);
  EXPECT_EQ(done->output, "out\n");
  EXPECT_EQ(done->errors, "first\nlast");
}

TEST_F(ProgramTest, ItReadsNothingAndASignalIsAStatus) {
  const auto done = run_to_end(script("cat; kill -9 $$"));
  ASSERT_TRUE(done);
  EXPECT_EQ(done->status, 128 + SIGKILL);
}

TEST_F(ProgramTest, HowLongProgramsWaitForAProcessorIsKnown) {
  if (!std::filesystem::exists("/proc/self/schedstat")) GTEST_SKIP() << "this kernel does not tell";
  // On the first processor that they may have.
  const auto programs = run_.programs().start(
      script("cpu=$(taskset -pc $$ | sed 's/.*: //; s/[,-].*//')\n"
             "for i in 1 2 3; do taskset -c $cpu sh -c 'while :; do :; done' & done; wait"));
  ASSERT_TRUE(programs);
  // On a busy machine they may not have begun in the first second.
  Duration in_a_second = 0;
  for (int i = 0; i < 30 && in_a_second <= kSecond / 2; ++i) {
    std::this_thread::sleep_for(std::chrono::seconds(1));
    const auto waited = run_.environment().take_processor_waits();
    ASSERT_TRUE(waited.has_value());
    in_a_second = *waited;
  }
  EXPECT_GT(in_a_second, kSecond / 2) << "two of three wait at any time";
}

TEST_F(ProgramTest, ItRunsInTheNetworkAndDirectoryOfItsHost) {
  for (const auto& [host, address] : {std::pair(kClients, "10.99.0.200\n"), {1, "10.99.0.2\n"}}) {
    ProgramStart start = script("pwd; cat /proc/net/fib_trie");
    start.host = host;
    const auto done = run_to_end(start);
    ASSERT_TRUE(done);
    EXPECT_THAT(done->output, HasSubstr(node_directory(host) + "\n"));
    EXPECT_THAT(done->output, HasSubstr(address));
    EXPECT_THAT(done->output, Not(HasSubstr("10.99.0.1\n")));
  }
}

TEST_F(ProgramTest, ItHasOurEnvironmentAndMoreButNoProxy) {
  ProgramStart start = script("echo $FAULTLINE_OURS $FAULTLINE_ITS $http_proxy");
  start.environment = {{"FAULTLINE_ITS", "its own"}};
  const auto done = run_to_end(start);
  ASSERT_TRUE(done);
  EXPECT_EQ(done->output, "ours its own\n");
}

TEST_F(ProgramTest, WhatCannotBeStartedIsAnError) {
  ProgramStart start;
  start.argv = {"no-such-program"};
  const auto done = run_to_end(start);
  ASSERT_FALSE(done);
  EXPECT_THAT(done.error().message, HasSubstr("no-such-program"));
}

TEST_F(ProgramTest, WhatCannotBeExecutedEndsAsInAShell) {
  const std::filesystem::path program = run_.path("program");
  std::ofstream(program) << "#!/no/such/interpreter\n";
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  ProgramStart start;
  start.argv = {program.string()};
  const auto done = run_to_end(start);
  ASSERT_TRUE(done);
  EXPECT_EQ(done->status, 127);
  EXPECT_THAT(done->errors, HasSubstr("No such file"));
}

TEST_F(ProgramTest, ATimeoutEndsItWithAllThatItStarted) {
  const auto file = run_.path("held");
  const auto done = run_to_end(script(holding(file) + "sleep 99 & sleep 99"), kSecond / 2);
  ASSERT_FALSE(done);
  EXPECT_THAT(done.error().message, HasSubstr("not finished after 0.5 s"));
  EXPECT_TRUE(is_let_go(file));
}

TEST_F(ProgramTest, ItsEndTakesWhatItLeftBehind) {
  const auto file = run_.path("held");
  EXPECT_TRUE(run_to_end(script(holding(file) + "sleep 99 &")));
  EXPECT_TRUE(is_let_go(file));
}

TEST_F(ProgramTest, AFloodOnStandardErrorIsCutOff) {
  ProgramStart start = script("yes some words | head -c 30000000 >&2; echo the end >&2");
  start.log = "flood.log";
  start.label = "7";
  const auto done = run_to_end(start, 30 * kSecond);
  ASSERT_TRUE(done);
  EXPECT_THAT(done->errors, testing::EndsWith("the end"));
  const std::string log = run_.file("flood.log");
  EXPECT_THAT(log, testing::StartsWith("7: some words\n7: some words\n"));
  EXPECT_THAT(log, testing::EndsWith("cut off here, at 10 MB\n"));
  EXPECT_LT(log.size(), LimitedLog::kMostBytes + 100);
}

TEST_F(ProgramTest, SendingToOneThatHasEndedIsNoSignalToUs) {
  const auto program = run_.programs().start(script("exec <&-; echo closed; sleep 99"));
  ASSERT_TRUE(program);
  char byte = 0;
  while (::read((*program)->output(), &byte, 1) != 1) std::this_thread::yield();
  // The guardian lets go of its end soon after.
  bool sent = true;
  for (int i = 0; i < 30'000 && sent; ++i) {
    sent = (*program)->send("x\n");
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  EXPECT_FALSE(sent);
}

TEST_F(ProgramTest, NothingOutlivesUsWhenWeAreKilled) {
  const auto file = run_.path("held");
  const pid_t child = ::fork();
  if (child == 0) {
    ::execl("/proc/self/exe", "tests", kHold, file.c_str(), nullptr);
    ::_exit(EXIT_FAILURE);
  }
  while (!std::filesystem::exists(file.string() + ".held")) {
    ASSERT_EQ(::waitpid(child, nullptr, WNOHANG), 0) << "it cannot run";
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  EXPECT_TRUE(is_let_go(file));
}

TEST(Program, WorksAsAnybody) {
  if (::geteuid() != 0) GTEST_SKIP() << "that is who we are";
  EXPECT_EQ(run_as_anybody("Program.*:ProgramTest.*"), 0);
}

}  // namespace
}  // namespace faultline::local
