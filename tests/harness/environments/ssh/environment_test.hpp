// EnvironmentTest: an SshEnvironment in the test's own process, on machines of the test's own.
// Skipped without root. The program must be able to serve as a guardian (guarded_main.cpp).
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "harness/environments/ssh/ssh_environment.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh {

class EnvironmentTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!enter_own_network()) GTEST_SKIP() << kNoMachines;
    add_machine();
  }

  SshServer& n1() { return servers_.front(); }
  SshServer& add_machine() {
    return servers_.emplace_back(ServerOptions{.machine = static_cast<int>(servers_.size()) + 1});
  }

  // Makes a new environment. Returns the error.
  std::string prepare(SshOptions options = {}) {
    for (const SshServer& server : servers_) options.machines.push_back(server.login());
    return error_of(environment_.emplace(options).prepare(run_.path()));
  }

  Environment& environment() { return environment_.value(); }
  LaunchingPower& launching() { return *environment().powers().launching; }
  ProcessPower& processes() { return *environment().powers().processes; }

  // Returns a path of the first machine below /var/tmp, as this one sees it.
  std::filesystem::path seen_here(const std::string& path) {
    return n1().path("var_tmp") / std::filesystem::path(path).lexically_relative("/var/tmp");
  }
  std::filesystem::path folder() { return seen_here(launching().directory(0)).parent_path(); }
  bool is_clean() { return std::filesystem::is_empty(n1().path("var_tmp")); }
  bool is_noted(const char* words) const {
    return slurp(run_ / "n1.log").find(words) != std::string::npos;
  }

  // Waits until `holds`; the test fails after half a minute.
  Task<> until(std::function<bool()> holds) {
    for (int i = 0; i < 6000 && !holds(); ++i) co_await let_pass(5 * kMillisecond);
    EXPECT_TRUE(holds()) << slurp(run_ / "n1.log");
  }
  Task<> let_pass(Duration time) {
    return sleep_until(environment().clock(), environment().clock().now() + time);
  }
  Task<> until_noted(const char* words) {
    return until([this, words] { return is_noted(words); });
  }
  // Waits until all changes are made; unsettled_ is the error then.
  Task<> settle() {
    const Result<void> settled = co_await environment().settled();
    unsettled_ = error_of(settled);
  }

  const ScratchDirectory run_;
  std::deque<SshServer> servers_;
  std::optional<SshEnvironment> environment_;
  std::string unsettled_;
};

}  // namespace faultline::ssh
