// ServerTest: a test with an sshd of its own and an event loop; skipped where there is no sshd.
#pragma once

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/resource.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/tools/real_clock.hpp"
#include "harness/core/tools/run_loop.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/ssh/connection.hpp"
#include "tests/harness/environments/ssh/ssh_server.hpp"

namespace faultline::ssh {

// Returns the message of an error, or "" for a success.
template <class T, class E>
std::string error_of(const boost::system::result<T, E>& result) {
  return result ? "" : result.error().message;
}

// A clock that moves only when the test says so.
class ManualClock final : public Clock {
 public:
  Time now() const override { return now_; }
  void call_at(Time when, std::function<void()> callback) override {
    timers_.emplace(when, std::move(callback));
  }
  void advance(Duration by) {
    now_ += by;
    while (!timers_.empty() && timers_.begin()->first <= now_) {
      timers_.extract(timers_.begin()).mapped()();
    }
  }

 private:
  Time now_ = 0;
  std::multimap<Time, std::function<void()>> timers_;
};

// While it exists, this process can open no file.
class NoDescriptorsLeft {
 public:
  NoDescriptorsLeft() {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    const rlimit none{0, before_.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &none);
  }
  ~NoDescriptorsLeft() { ::setrlimit(RLIMIT_NOFILE, &before_); }
  NoDescriptorsLeft(const NoDescriptorsLeft&) = delete;
  NoDescriptorsLeft& operator=(const NoDescriptorsLeft&) = delete;

 private:
  rlimit before_{};
};

// Gives the calling thread a network with nothing but a loopback interface, for servers that are
// machines. Returns false if that is not allowed, or a program is missing.
inline bool enter_own_network() {
  if (!SshServer::is_installed() || ::unshare(CLONE_NEWNET) != 0) return false;
  const auto up = local::run_program({"ip", "link", "set", "lo", "up"});
  const auto mounts = local::run_program({"unshare", "--mount", "true"});  // It fails in a chroot.
  return up && up->code == 0 && mounts && mounts->code == 0;
}
inline constexpr const char* kNoMachines =
    "needs root, mount namespaces, openssh-server and iproute2";

class ServerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!SshServer::is_installed()) GTEST_SKIP() << "there is no sshd; install openssh-server";
    server_.emplace();
  }

  // What a task gives, on the test's loop.
  template <class T>
  T wait_for(Task<T> task) {
    std::optional<T> result;
    const auto into = [&]() -> Task<> {
      T value = co_await std::move(task);
      result.emplace(std::move(value));
    };
    run_loop(loop_, into());
    return std::move(*result);
  }

  // Runs the loop until `holds`. Returns false if that takes half a minute.
  bool eventually(const std::function<bool()>& holds) {
    const Time deadline = clock_.now() + 30 * kSecond;
    while (!holds()) {
      if (clock_.now() > deadline) return false;
      loop_.restart();
      loop_.run_for(std::chrono::milliseconds(2));
    }
    return true;
  }

  // Waits for a file in the directory of the server.
  bool appears(const std::string& name) {
    return eventually([&] { return std::filesystem::exists(server_->path(name)); });
  }

  Result<Finished> run(Connection& connection, std::vector<std::string> argv,
                       Duration timeout = 10 * kSecond, std::string input = {}) {
    return wait_for(connection.run(std::move(argv), timeout, std::move(input)));
  }

  Result<Finished> run_with(const Login& login) {
    Connection connection(loop_, clock_, login);
    return run(connection, {"true"});
  }

  asio::io_context loop_{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_{loop_.get_executor()};
  RealClock clock_{loop_};
  std::optional<SshServer> server_;
};

// The same with a server that is a machine of its own.
class IsolatedServerTest : public ServerTest {
 protected:
  void SetUp() override {
    if (!enter_own_network()) GTEST_SKIP() << kNoMachines;
    server_.emplace(ServerOptions{.machine = 1});
  }
};

}  // namespace faultline::ssh
