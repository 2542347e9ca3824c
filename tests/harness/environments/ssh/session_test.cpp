// The ways into a machine. The test has a network and a home directory of its own.
#include "harness/environments/ssh/session.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <string>

#include "harness/environments/ssh/tcp_connect.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh::session_test {
namespace {

using ::testing::HasSubstr;

class SshSessionTest : public IsolatedServerTest {
 protected:
  void SetUp() override {
    IsolatedServerTest::SetUp();
    if (IsSkipped()) return;
    std::filesystem::create_directory(home_ / ".ssh");
    // libssh asks the user database for the home directory.
    spill(home_ / "passwd", "root:x:0:0::" + home_.path().string() + ":/bin/sh\n");
    ASSERT_EQ(::unshare(CLONE_NEWNS), 0);
    ASSERT_EQ(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr), 0);
    ASSERT_EQ(::mount((home_ / "passwd").c_str(), "/etc/passwd", nullptr, MS_BIND, nullptr), 0);
    ::unsetenv("SSH_AUTH_SOCK");
    // libssh may write to a peer that is gone. In the program, ConnectionWorker blocks the signal.
    std::signal(SIGPIPE, SIG_IGN);
  }
  void TearDown() override {
    ::setenv("PATH", path_.c_str(), 1);
    if (!IsSkipped()) ::umount("/etc/passwd");
  }

  void restart_with(const std::string& config) {
    server_.reset();
    server_.emplace(ServerOptions{config, 2 + restarts_++});
  }

  static Opening open(const Login& login) {
    return open_session(login, [](int) {});
  }

  Login by_password(const char* user, const char* password) const {
    Login login = server_->login();
    login.key.clear();
    login.user = user;
    login.password = password;
    return login;
  }

  const ScratchDirectory home_;
  const std::string path_ = std::getenv("PATH");
  int restarts_ = 0;
};

TEST_F(SshSessionTest, SaysGoodbye) {
  EXPECT_EQ(open(server_->login()).fault, "");
  EXPECT_TRUE(eventually([&] { return server_->count_in_log("Received disconnect") == 1; }));
}

TEST_F(SshSessionTest, TakesTheKeysOfTheHomeDirectoryIfNoneIsNamed) {
  const Login login = by_password("", "");
  const Opening refused = open(login);
  EXPECT_THAT(refused.fault, HasSubstr("keys of the agent"));
  EXPECT_TRUE(refused.is_lasting);
  std::filesystem::copy_file(server_->path("id"), home_ / ".ssh/id_ed25519");
  EXPECT_EQ(open(login).fault, "");
}

TEST_F(SshSessionTest, AKeyWithAPassphraseComesFromTheAgent) {
  const Login login = server_->login();
  const std::string socket = home_ / "agent";
  // The agent ends with its command, and that ends when the file is gone.
  const std::string script = R"(ssh-add "$0" && ssh-keygen -p -N passphrase -f "$0" &&
: >"$0.added"; while [ -e "$0" ]; do sleep 0.01; done; kill $SSH_AGENT_PID)";
  auto agent = std::async(std::launch::async, [&] {
    return local::run_program({"ssh-agent", "-a", socket, "sh", "-c", script, login.key},
                              std::chrono::seconds(40));
  });
  EXPECT_TRUE(appears("id.added"));
  EXPECT_THAT(open(login).fault, HasSubstr("has a passphrase"));
  ::setenv("SSH_AUTH_SOCK", socket.c_str(), 1);
  EXPECT_EQ(open(login).fault, "");
  std::filesystem::remove(login.key);
}

TEST_F(SshSessionTest, GivesThePasswordHoweverTheMachineAsksForIt) {
  for (const char* config : {"PasswordAuthentication yes\nKbdInteractiveAuthentication no",
                             "UsePAM yes\nKbdInteractiveAuthentication yes"}) {
    SCOPED_TRACE(config);
    restart_with(config);
    EXPECT_EQ(open(by_password("deploy", "secret")).fault, "");
    EXPECT_THAT(open(by_password("deploy", "wrong")).fault, HasSubstr("refused the password"));
  }
}

TEST_F(SshSessionTest, AUserWhoNeedsNoPasswordIsIn) {
  restart_with("PasswordAuthentication yes\nPermitEmptyPasswords yes");
  EXPECT_EQ(open(by_password("guest", "")).fault, "");
}

TEST_F(SshSessionTest, ALoginThatIsCutOffIsWorthAnotherTry) {
  int calls = 0;  // the second comes after the handshake
  const Opening opening = open_session(server_->login(), [&](int socket) {
    if (++calls == 2) ::shutdown(socket, SHUT_RDWR);
  });
  EXPECT_EQ(opening.session, nullptr);
  EXPECT_FALSE(opening.is_lasting) << opening.fault;
}

TEST_F(SshSessionTest, AWrongNameOrConfigurationIsNotWorthAnotherTry) {
  const Opening nameless = open({});
  EXPECT_THAT(nameless.fault, HasSubstr("no name"));
  EXPECT_TRUE(nameless.is_lasting);
  spill(home_ / ".ssh/config", "Match host\n");
  EXPECT_THAT(open(server_->login()).fault, HasSubstr("config cannot be read"));
}

TEST_F(SshSessionTest, AJumpGetsTheOptionsOfTheLogin) {
  server_->fake("ssh", "echo \"$*\" >" + server_->path("words").string());
  Login login = server_->login();
  login.jump = "gatekeeper@gate:2222";
  login.any_host_key = true;
  ::setenv("PATH", server_->path("bin").c_str(), 1);
  const Opening opening = open(login);
  EXPECT_EQ(opening.session, nullptr);
  EXPECT_FALSE(opening.is_lasting);
  EXPECT_THAT(slurp(server_->path("words")),
              testing::AllOf(HasSubstr("-i " + login.key), HasSubstr("File=" + login.known_hosts),
                             HasSubstr("StrictHostKeyChecking=no"), HasSubstr("-p 2222"),
                             HasSubstr("-l gatekeeper"), HasSubstr("-W [127.0.0.1]:22 gate")));
}

TEST_F(SshSessionTest, AJumpThatCannotBeMadeIsNotLeftOut) {
  Login login = server_->login();
  login.jump = "no name";
  EXPECT_THAT(open(login).fault, HasSubstr("--ssh-jump 'no name'"));
  login.jump = "gate";
  ::setenv("PATH", home_.path().c_str(), 1);
  EXPECT_THAT(open(login).fault, HasSubstr("openssh-client"));
}

TEST_F(SshSessionTest, SaysWhyThereIsNoConnection) {
  Login login = server_->login();
  login.port = 23;
  EXPECT_EQ(open(login).fault, "port 23: Connection refused");
  EXPECT_THAT(error_of(connect_to("", 22)), HasSubstr("its address"));
  ASSERT_TRUE(local::run_program({"ip", "link", "set", "lo", "down"}));
  ASSERT_TRUE(local::run_program({"ip", "address", "flush", "lo"}));
  EXPECT_THAT(error_of(connect_to("127.0.0.1", 22)), HasSubstr("unreachable"));
}

// A listener whose queue is full ignores new connections.
TEST_F(SshSessionTest, AMachineThatDoesNotAnswerIsGivenUp) {
  asio::ip::tcp::acceptor door(loop_, {asio::ip::address_v4::loopback(), 23});
  door.listen(0);
  const auto first = connect_to("127.0.0.1", 23);
  ASSERT_TRUE(first);
  EXPECT_THAT(error_of(connect_to("127.0.0.1", 23)), HasSubstr("timed out"));
}

}  // namespace
}  // namespace faultline::ssh::session_test
