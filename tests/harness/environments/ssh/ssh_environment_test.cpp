// How the environment ssh begins and ends, and what it says of machines that cannot be nodes.
#include "harness/environments/ssh/ssh_environment.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

#include "harness/environments/ssh/remote_words.hpp"
#include "tests/harness/environments/ssh/environment_test.hpp"

namespace faultline::ssh::ssh_environment_test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

class SshEnvironmentTest : public EnvironmentTest {
 protected:
  void expect_refusal(const SshOptions& options, const char* words) {
    EXPECT_THAT(prepare(options), testing::AllOf(HasSubstr("n1 (127.0.0.1"), HasSubstr(words)));
    EXPECT_TRUE(is_clean()) << words;
  }

  // Returns what prepare() says while a variable of this process has that value.
  std::string prepare_with(const char* variable, const std::string& value) {
    const char* const set = std::getenv(variable);
    const std::optional<std::string> before =
        set != nullptr ? std::optional<std::string>(set) : std::nullopt;
    ::setenv(variable, value.c_str(), 1);
    std::string error = prepare();
    before ? ::setenv(variable, before->c_str(), 1) : ::unsetenv(variable);
    return error;
  }

  // Ends the environment, and returns what it printed.
  std::string end() {
    testing::internal::CaptureStderr();
    environment_.reset();
    return testing::internal::GetCapturedStderr();
  }
};

TEST_F(SshEnvironmentTest, EndsSilentlyAndLeavesNothingEvenIfItNeverRan) {
  ASSERT_EQ(prepare(), "");
  EXPECT_FALSE(is_clean());
  EXPECT_EQ(end(), "");
  EXPECT_TRUE(is_clean());
  EXPECT_THAT(slurp(n1().path("rules")), HasSubstr("delete table"));
}

TEST_F(SshEnvironmentTest, AnExceptionComesOutAfterTheMachinesAreCleaned) {
  ASSERT_EQ(prepare(), "");
  const auto main = []() -> Task<> {
    throw std::range_error("of the run");
    co_return;
  };
  EXPECT_THROW(environment().run(main()), std::range_error);
  EXPECT_TRUE(is_clean());
}

TEST_F(SshEnvironmentTest, AMachineThatCannotBeCleanedIsNamed) {
  n1().before("end", "echo stuck; exit 1");
  ASSERT_EQ(prepare(), "");
  EXPECT_THAT(end(), HasSubstr("cleaned up (stuck)"));
}

TEST_F(SshEnvironmentTest, TouchesNoMachineIfThisOneLacksSomething) {
  EXPECT_THAT(prepare_with("TMPDIR", "/proc"), HasSubstr("/proc/faultline-"));
  // No program can be started with so long a variable.
  EXPECT_THAT(prepare_with("LONG", std::string(1 << 22, 'x')), HasSubstr("guardian"));
  for (const char* log : {"ssh.log", "n1.log"}) {
    fs::remove(run_ / log);
    fs::create_directory(run_ / log);
    EXPECT_THAT(prepare(), HasSubstr(log));
    fs::remove(run_ / log);
  }
  EXPECT_THROW(environment().run(settle()), std::logic_error);
  EXPECT_EQ(n1().count_in_log("Accepted"), 0);
}

TEST_F(SshEnvironmentTest, AMachineThatCannotBeginIsNamedAndNotCleanedTwice) {
  n1().before("begin", "echo no setsid; exit 1");
  testing::internal::CaptureStderr();
  expect_refusal({}, "no setsid");
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

TEST_F(SshEnvironmentTest, OnlyFaultsOfLinksNeedRoot) {
  n1().fake("id", "echo 1000");
  n1().fake("sudo", "exit 1");
  expect_refusal({.cuts = true}, "need root");
  ASSERT_EQ(prepare(), "");
  EXPECT_EQ(end(), "");
  EXPECT_FALSE(fs::exists(n1().path("rules"))) << "there is nothing to undo";
}

TEST_F(SshEnvironmentTest, OnlyDelaysNeedNetem) {
  n1().fake("unshare", "exit 2");
  expect_refusal({.cuts = true, .impairs = true}, "no netem");
  EXPECT_EQ(prepare({.cuts = true}), "");
}

TEST_F(SshEnvironmentTest, MachinesNeedAFirewallAndAllTheSame) {
  n1().before("begin", "exit 0");
  expect_refusal({}, "neither nft nor iptables");
  EXPECT_FALSE(fs::exists(n1().path("rules")));
  n1().before("begin", "echo firewall iptables; exit");
  add_machine();
  EXPECT_THAT(prepare(), HasSubstr("machines differ"));
}

TEST_F(SshEnvironmentTest, SaysWhyThisProgramCannotRunThere) {
  n1().before("run", "echo too old; exit 1");
  expect_refusal({.hosts = true}, "? too old");
  n1().before("begin", R"(rmdir "${1%/*}/program")");
  expect_refusal({.hosts = true}, "cannot be written");
  n1().fake("uname", "echo vax");
  expect_refusal({.hosts = true}, "it is vax");
}

TEST_F(SshEnvironmentTest, TheLogOfANodeIsWholeEvenIfItComesLate) {
  n1().before("run", R"(until [ -e "$HERE/measured" ]; do sleep 0.01; done)");
  n1().before("size", R"(: >"$HERE/measured")");
  ASSERT_EQ(prepare(), "");
  const auto main = [&]() -> Task<> {
    EXPECT_TRUE(launching().launch(0, argv_of("sh", "-c", "printf 'up\\nunfinished'; sleep 99")));
    co_await until([&] { return !slurp(folder() / "log").empty(); });
  };
  environment().run(main());
  EXPECT_THAT(slurp(run_ / "n1.log"), testing::EndsWith("\nup\nunfinished\n"));
}

TEST_F(SshEnvironmentTest, ASocketThatCannotBeMadeIsAnError) {
  ASSERT_EQ(prepare(), "");
  const NoDescriptorsLeft none;
  EXPECT_THAT(error_of(launching().open_socket()), HasSubstr("socket"));
}

}  // namespace
}  // namespace faultline::ssh::ssh_environment_test
