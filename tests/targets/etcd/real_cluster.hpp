// RealEtcd: tests against the etcd that is installed here, on loopback, as an ordinary cluster of
// processes that die with the test. Skipped where there is none.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>

#include "targets/etcd/etcd_target.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"

namespace faultline::etcd {

inline Task<> invoke_one(Client& client, Op& op) {
  Op done = co_await client.invoke(op);
  op = std::move(done);
}

class RealEtcd : public ::testing::Test {
 protected:
  // The time-outs are long because the machine may be busy with something else.
  RealEtcd() {
    options.client.op_timeout = 10 * kSecond;
    options.status_timeout = 2 * kSecond;
  }

  void SetUp() override {
    const Result<std::string> version = installed_version();
    if (!version) GTEST_SKIP() << version.error().message;
    EXPECT_EQ(version->find("3."), 0U) << *version;
  }

  Result<void> start_cluster(int size) {
    environment = std::make_unique<LoopbackEnvironment>(size);
    options.client.port = environment->free_port();
    options.peer_port = options.client.port + 1;
    target = make_etcd_target(options);
    Result<void> started;
    const auto main = [&]() -> Task<> { started = co_await target->start(*environment); };
    environment->run(main());
    return started;
  }

  Op invoke(NodeId home, Op op) {
    const std::unique_ptr<Client> client = target->connect(*environment, home, 0);
    environment->run(invoke_one(*client, op));
    return op;
  }

  std::optional<Leader> leader() {
    std::optional<Leader> found;
    const auto main = [&]() -> Task<> { found = co_await target->leader(*environment); };
    environment->run(main());
    return found;
  }

  void sleep(Duration duration) {
    Clock& clock = environment->clock();
    environment->run(sleep_until(clock, clock.now() + duration));
  }

  EtcdOptions options;
  std::unique_ptr<LoopbackEnvironment> environment;
  std::unique_ptr<Target> target;
};

}  // namespace faultline::etcd
