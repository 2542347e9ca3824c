// A machine of the test's own, on which scripts stand in for the programs that are to fail.
#include "harness/environments/ssh/machine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "harness/core/errors.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh::machine_test {
namespace {

using ::testing::HasSubstr;

class SshMachineTest : public IsolatedServerTest {
 protected:
  // Returns the error.
  std::string begin() {
    const auto log = [this](const std::string& text) { log_ += text; };
    machine_.emplace(loop_, clock_, Machine::Options{server_->login(), "/var/tmp/run", "", log});
    return error_of(wait_for(machine_->begin()));
  }
  Machine& machine() { return machine_.value(); }
  std::filesystem::path folder() const { return server_->path("var_tmp/run"); }

  std::string log_;
  std::optional<Machine> machine_;
};

TEST_F(SshMachineTest, LearnsItsAddressesAndLogsAllButBeats) {
  server_->fake("ip", "echo 2: eth0 inet 10.1.1.1/24; echo 3: eth1 inet 127.0.0.1/8");
  ASSERT_EQ(begin(), "");
  EXPECT_THAT(machine().facts().addresses, testing::ElementsAre("127.0.0.1", "10.1.1.1"));
  EXPECT_THAT(log_, HasSubstr("node.sh begin"));
  log_.clear();
  spill(folder() / "end", "3\n");
  EXPECT_EQ(require(Result<std::string>(wait_for(machine().beat()))), "3");
  EXPECT_EQ(log_, "");
}

TEST_F(SshMachineTest, ABeginningThatFailsSaysWhyAndLeavesNothing) {
  server_->before("begin", "echo no setsid; exit 1");
  EXPECT_EQ(begin(), "no setsid");
  EXPECT_FALSE(std::filesystem::exists(folder()));
  server_->fake("id", "echo nobody");
  EXPECT_THAT(begin(), HasSubstr("gave an unexpected answer: nobody"));
  EXPECT_FALSE(std::filesystem::exists(folder()));
  server_->fake("cat", "echo no room >&2; exit 1");
  EXPECT_EQ(begin(), "no room");
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(SshMachineTest, WithoutRootItBeginsAllTheSameAndRunsNothingAsRoot) {
  server_->fake("id", "echo 1000");
  server_->fake("sudo", "echo not in sudoers >&2; exit 1");
  ASSERT_EQ(begin(), "");
  EXPECT_THAT(machine().facts().why_no_root, HasSubstr("not in sudoers"));
  EXPECT_THAT(error_of(wait_for(machine().run_as_root("true"))), HasSubstr("needs root"));
  EXPECT_EQ(error_of(wait_for(machine().end())), "");
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(SshMachineTest, ScriptsThatFailAreErrors) {
  ASSERT_EQ(begin(), "");
  EXPECT_EQ(error_of(wait_for(machine().run_as_root("exit 3"))), "status 3");
  EXPECT_NE(error_of(wait_for(machine().undo_at_the_end("no/folder", "true"))), "");
  EXPECT_EQ(error_of(wait_for(machine().undo_at_the_end("stuck", "echo stuck; exit 1"))), "");
  EXPECT_EQ(error_of(wait_for(machine().end())), "stuck");
}

TEST_F(SshMachineTest, ACommandIsRepeatedWhenTheConnectionWasLost) {
  ASSERT_EQ(begin(), "");
  machine().connection().give_up();
  EXPECT_EQ(require(wait_for(machine().tell({"size"}))), "0\n");
}

TEST_F(SshMachineTest, ACommandThatFailsIsNotRepeatedWhateverItPrints) {
  ASSERT_EQ(begin(), "");
  const std::string script = "echo >>/var/tmp/run/attempts; echo the connection was lost; exit 1";
  EXPECT_EQ(error_of(wait_for(machine().run_as_root(script))), "the connection was lost");
  EXPECT_EQ(slurp(folder() / "attempts"), "\n");
}

TEST_F(SshMachineTest, AFileIsFollowedOnFromWhereTheConnectionWasLost) {
  ASSERT_EQ(begin(), "");
  std::string taken;
  spill(folder() / "log", "one ");
  machine().follow("log", [&](std::string_view bytes) { taken += bytes; });
  ASSERT_TRUE(eventually([&] { return taken == "one "; }));
  machine().connection().give_up();
  std::ofstream(folder() / "log", std::ios::app) << "two";
  EXPECT_TRUE(eventually([&] { return taken.ends_with("two"); }));
  EXPECT_EQ(taken, "one two");
}

// sshd passes signals on only for other users than root.
TEST_F(SshMachineTest, ACommandThatIsDroppedIsKilled) {
  Login login = server_->login();
  login.user = "deploy";
  Connection connection(loop_, clock_, login);
  const auto order = std::make_shared<Order>(R"(: >"$HERE/begun"; exec sleep 99)", OrderEvents());
  connection.carry_out(order);
  ASSERT_TRUE(appears("begun"));
  connection.drop(*order);
  EXPECT_TRUE(eventually([&] { return require(run(connection, {"pgrep", "sleep"})).status == 1; }));
}

}  // namespace
}  // namespace faultline::ssh::machine_test
