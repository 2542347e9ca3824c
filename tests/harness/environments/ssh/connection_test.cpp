// Against a real sshd on the loopback interface; skipped where there is none.
#include "harness/environments/ssh/connection.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pwd.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <csignal>
#include <fstream>
#include <memory>

#include "harness/core/tools/all_of.hpp"
#include "harness/environments/linux/try_apart.hpp"
#include "harness/environments/ssh/remote_program.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh {
namespace {

using ::testing::HasSubstr;
using ConnectionTest = ServerTest;

// Shows `folder` as the home directory of the user, to this process and its children alone. False:
// the kernel does not let us. libssh and ssh ask the user database for that directory, not $HOME.
bool move_home_to(const std::filesystem::path& folder) {
  const uid_t user = ::getuid();
  const gid_t group = ::getgid();
  const passwd* const entry = ::getpwuid(user);
  if (entry == nullptr || ::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream("/proc/self/uid_map") << user << " " << user << " 1";
  std::ofstream("/proc/self/gid_map") << group << " " << group << " 1";
  return ::mount(folder.c_str(), entry->pw_dir, nullptr, MS_BIND, nullptr) == 0;
}

TEST_F(ConnectionTest, RunsCommands) {
  Connection connection(loop_, clock_, server_->login());
  const auto ended = run(connection, {"sh", "-c", "cat; echo \"$0\" >&2; exit 3", "it's\n$HOME"},
                         10 * kSecond, "what it reads");
  ASSERT_TRUE(ended) << ended.error().message;
  EXPECT_EQ(ended->status, 3);
  EXPECT_EQ(ended->output, "what it reads");
  EXPECT_EQ(ended->errors, "it's\n$HOME\n");
  const auto killed = run(connection, {"sh", "-c", "kill -9 $$"});
  ASSERT_TRUE(killed) << killed.error().message;
  EXPECT_EQ(killed->status, 137);
}

TEST_F(ConnectionTest, CarriesManyCommandsOneAfterTheOther) {
  Connection connection(loop_, clock_, server_->login());
  for (int i = 0; i < 22; ++i) {  // more than sshd has sessions for at the same time
    const auto ended = run(connection, {"echo", std::to_string(i)});
    ASSERT_TRUE(ended) << i << ": " << ended.error().message;
    ASSERT_EQ(ended->output, std::to_string(i) + "\n");
  }
}

TEST_F(ConnectionTest, CommandsRunAtTheSameTime) {
  Connection connection(loop_, clock_, server_->login());
  ASSERT_TRUE(run(connection, {"true"}));
  // None of them ends before five have begun.
  const std::string script = R"(: >"$0$1"; until [ -e "$0"4 ]; do sleep 0.01; done; echo "$1")";
  const auto all = [&]() -> Task<> {
    std::vector<Task<Result<Finished>>> tasks;
    for (int i = 0; i < 20; ++i) {
      tasks.push_back(connection.run(
          {"sh", "-c", script, server_->path("begun").string(), std::to_string(i)}, 30 * kSecond));
    }
    const auto ended = co_await all_of(std::move(tasks));
    for (int i = 0; i < 20; ++i) {
      const auto& one = ended[static_cast<std::size_t>(i)];
      EXPECT_TRUE(one && one->output == std::to_string(i) + "\n");
    }
  };
  run_loop(loop_, all());
}

TEST_F(ConnectionTest, MuchOutputAndInputArriveWhole) {
  Connection connection(loop_, clock_, server_->login());
  std::string input;
  while (input.size() < 3'000'000) input += std::to_string(input.size()) + "\n";
  const auto ended = run(connection, {"cat"}, 20 * kSecond, input);
  ASSERT_TRUE(ended) << ended.error().message;
  EXPECT_TRUE(ended->output == input);
}

TEST_F(ConnectionTest, WhatTakesTooLongIsGivenUp) {
  Connection connection(loop_, clock_, server_->login());
  const auto ended = run(connection, {"sleep", "9"}, kSecond / 2);
  ASSERT_FALSE(ended);
  EXPECT_EQ(ended.error().message, "no answer within 0.5 s");
  EXPECT_TRUE(run(connection, {"true"}));
}

TEST_F(ConnectionTest, ConnectsAnewWhenTheConnectionIsLost) {
  Connection connection(loop_, clock_, server_->login());
  ASSERT_TRUE(run(connection, {"true"}));
  clock_.call_at(clock_.now() + kSecond / 5, [&] { server_->kill(); });
  const auto lost = run(connection, {"sleep", "5"});
  ASSERT_FALSE(lost);
  EXPECT_THAT(lost.error().message, HasSubstr("lost"));
  clock_.call_at(clock_.now() + kSecond / 2, [&] { server_->start(); });
  const auto again = run(connection, {"echo", "back"});
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(again->output, "back\n");
}

// The connection lies in a page of its own, and whoever touches it after its end crashes the test.
TEST_F(ConnectionTest, AProgramAndATimeoutMayOutliveIt) {
  ManualClock clock;
  void* const page = ::mmap(nullptr, sizeof(Connection), PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  auto* const connection = new (page) Connection(loop_, clock, server_->login());
  EXPECT_TRUE(run(*connection, {"true"}));
  auto program = RemoteProgram::start(*connection, {"sleep", "9"}, [](std::string_view) {});
  std::destroy_at(connection);
  ASSERT_EQ(::mprotect(page, sizeof(Connection), PROT_NONE), 0);
  ASSERT_TRUE(program);
  program->reset();
  clock.advance(60 * kSecond);
  ::munmap(page, sizeof(Connection));
}

TEST_F(ConnectionTest, AMachineThatHangsIsNotWaitedForForever) {
  server_->signal(SIGSTOP);
  Connection connection(loop_, clock_, server_->login());
  const auto ended = run(connection, {"true"}, kSecond);
  server_->signal(SIGCONT);
  ASSERT_FALSE(ended);
  EXPECT_EQ(ended.error().message, "no answer within 1 s");
}

TEST_F(ConnectionTest, SaysWhatToTypeWhenAKeyIsUnknownOrChanged) {
  Login login = server_->login();
  login.known_hosts = server_->path("new known").string();
  const auto unknown = run_with(login);
  ASSERT_FALSE(unknown);
  EXPECT_THAT(unknown.error().message, HasSubstr("its host key is not known: ssh-ed25519 SHA256:"));
  const std::string& said = unknown.error().message;
  const std::string type = said.substr(said.find("type: ") + 6);
  EXPECT_THAT(type, testing::StartsWith("ssh-keyscan -p "));
  ASSERT_EQ(std::system((type + " 2>/dev/null").c_str()), 0);
  EXPECT_TRUE(run_with(login));

  server_->change_host_key();
  server_->kill();
  server_->start();
  const auto changed = run_with(login);
  ASSERT_FALSE(changed);
  EXPECT_THAT(changed.error().message, HasSubstr("its host key has CHANGED"));
  const std::string& now = changed.error().message;
  const std::string then = now.substr(now.find("type: ") + 6);
  ASSERT_EQ(std::system(("{ " + then + "; } >/dev/null 2>&1").c_str()), 0);
  EXPECT_TRUE(run_with(login)) << then;

  login.known_hosts = "/dev/null";
  login.any_host_key = true;
  EXPECT_TRUE(run_with(login));
}

// The machine `behind` is the same sshd, so its log tells whether there was a jump.
TEST_F(ConnectionTest, JumpsAsTheConfigurationOfSshSays) {
  const std::filesystem::path home = server_->path("home");
  std::filesystem::create_directories(home / ".ssh");
  std::filesystem::copy_file(server_->path("id"), home / ".ssh/id");
  std::filesystem::copy_file(server_->path("known"), home / ".ssh/known_hosts");
  std::ofstream(home / ".ssh/config")
      << "Host behind\n ProxyJump gate\nHost behind gate\n HostName 127.0.0.1\n Port "
      << server_->login().port << "\n IdentityFile ~/.ssh/id\n";
  const local::Finding found = local::try_apart("jump", [&]() -> local::Finding {
    if (!move_home_to(home)) return {.detail = "no namespaces"};
    loop_.notify_fork(asio::execution_context::fork_child);
    const auto ended = run_with({.host = "behind"});
    return {.works = bool(ended), .detail = ended ? "" : ended.error().message};
  });
  if (found.detail == "no namespaces") GTEST_SKIP() << "the kernel allows no namespaces";
  EXPECT_TRUE(found.works) << found.detail;
  EXPECT_EQ(server_->count_in_log("Accepted publickey"), 2) << slurp(server_->path("log"));
}

TEST_F(ConnectionTest, SaysWhyItIsNotLetIn) {
  Login login = server_->login();
  login.key = server_->path("host").string();  // a key, but not one that it knows
  EXPECT_THAT(run_with(login).error().message, HasSubstr("it refused the key " + login.key));
  login.key = server_->path("none").string();
  EXPECT_THAT(run_with(login).error().message, HasSubstr("none cannot be read"));
  login = server_->login();
  server_->kill();
  Connection connection(loop_, clock_, login);
  EXPECT_THAT(run(connection, {"true"}, kSecond).error().message, HasSubstr("Connection refused"));
  server_->start();
}

TEST_F(ConnectionTest, AFailedLoginLeavesNoSocketOpen) {
  const auto sockets = [] {
    int count = 0;
    for (const auto& file : std::filesystem::directory_iterator("/proc/self/fd")) {
      count += file.is_socket() ? 1 : 0;
    }
    return count;
  };
  Login login = server_->login();
  login.known_hosts = "/dev/null";
  Connection connection(loop_, clock_, login);
  const int before = sockets();
  EXPECT_FALSE(run(connection, {"true"}));
  EXPECT_EQ(sockets(), before);
}

TEST_F(ConnectionTest, PausesBetweenAttemptsToConnect) {
  asio::ip::tcp::acceptor door(loop_, {asio::ip::address_v4::loopback(), 0});
  Login login = server_->login();
  login.port = door.local_endpoint().port();
  Connection connection(loop_, clock_, login);
  const Time begin = clock_.now();
  connection.carry_out(std::make_shared<Order>("true", OrderEvents()));
  for (int attempt = 0; attempt < 3; ++attempt) door.accept().close();
  EXPECT_GE(clock_.now() - begin, 250 * kMillisecond);
}

TEST_F(ConnectionTest, ARefusedCommandWaitsForRoomAsLongAsOthersRun) {
  server_.emplace(ServerOptions{"MaxSessions 2"});
  Connection connection(loop_, clock_, server_->login());
  const auto stays = std::make_shared<Order>("cat", OrderEvents());
  const auto goes = std::make_shared<Order>("cat", OrderEvents());
  std::optional<Result<int>> status;
  OrderEvents events;
  events.ended = [&](const Result<int>& how) { status = how; };
  for (const auto& order : {stays, goes, std::make_shared<Order>("true", events)}) {
    connection.carry_out(order);
  }
  // This is more often than it is asked for where nothing runs.
  EXPECT_TRUE(eventually([&] { return server_->count_in_log("no more sessions") > 42; }));
  connection.drop(*goes);
  ASSERT_TRUE(eventually([&] { return status.has_value(); }));
  EXPECT_EQ(error_of(*status), "");
}

TEST_F(ConnectionTest, AMachineThatTakesNoCommandsIsNamedAsSuch) {
  server_.emplace(ServerOptions{"MaxSessions 0"});
  Connection connection(loop_, clock_, server_->login());
  EXPECT_THAT(error_of(run(connection, {"true"}, 30 * kSecond)), HasSubstr("accepts no command"));
}

// Its sshd has no descriptors for the pipes of another command.
TEST_F(ConnectionTest, ACommandThatSshdCannotStartIsAnError) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root may change the limits of sshd";
  Connection connection(loop_, clock_, server_->login());
  const auto parent = run(connection, {"eval", "echo $PPID"});
  ASSERT_TRUE(parent);
  const std::string sshd = std::to_string(std::stoi(parent->output));
  ASSERT_EQ(local::run_program({"prlimit", "--nofile=7", "--pid", sshd})->code, 0);
  EXPECT_THAT(error_of(run(connection, {"true"})), HasSubstr("does not run"));
}

}  // namespace
}  // namespace faultline::ssh
