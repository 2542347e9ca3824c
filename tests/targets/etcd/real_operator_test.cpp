// These tests give an operator's commands to the etcd that is installed here.
#include <gtest/gtest.h>

#include <optional>
#include <stdexcept>
#include <string>

#include "tests/targets/etcd/real_cluster.hpp"

namespace faultline::etcd {
namespace {

class RealOperator : public RealEtcd {
 protected:
  // Patient: the machine may be busy with something else.
  RealOperator() {
    options.command_timeout = 10 * kSecond;
    options.join_timeout = 30 * kSecond;
  }

  // Returns "done", or the last error of etcd if every attempt failed.
  std::string change(MembershipPower::Change what, NodeId node) {
    if (!power) power = target->membership(*environment);
    std::string said;
    const auto main = [&]() -> Task<> {
      const Result<void> done = co_await power->change(what, node);
      said = done ? "done" : done.error().message;
    };
    for (int i = 0; i < 20 && said != "done"; ++i) {
      if (i > 0) sleep(200 * kMillisecond);
      environment->run(main());
    }
    return said;
  }

  NodeId who_leads() {
    for (int i = 0; i < 200; ++i) {
      if (const std::optional<Leader> found = leader()) return found->node;
      sleep(50 * kMillisecond);
    }
    throw std::runtime_error("nobody leads");
  }

  Membership members() {
    std::optional<Membership> found;
    const auto main = [&]() -> Task<> { found = co_await power->members(); };
    environment->run(main());
    return found.value_or(Membership{});
  }

  std::unique_ptr<MembershipPower> power;
};

TEST_F(RealOperator, AMemberIsRemovedAndComesBackWithoutItsData) {
  using Change = MembershipPower::Change;
  const Result<void> started = start_cluster(3);
  ASSERT_TRUE(started) << started.error().message;
  EXPECT_EQ(invoke(0, invocation(f::kWrite, 1, 7)).type, OpType::ok);
  const NodeId led = who_leads();
  const NodeId other = (led + 1) % 3;
  EXPECT_EQ(change(Change::lead, other), "done");
  EXPECT_EQ(who_leads(), other);
  EXPECT_EQ(change(Change::lead, led), "done");
  EXPECT_EQ(change(Change::remove, other), "done");
  EXPECT_EQ(members().voters.size(), 2U);
  EXPECT_FALSE(environment->is_running(other));
  EXPECT_EQ(invoke(led, invocation(f::kWrite, 2, 7)).type, OpType::ok);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(change(Change::add_voter, other), "done");
    EXPECT_EQ(members().voters.size(), 3U);
    EXPECT_TRUE(environment->kill(other));
    EXPECT_TRUE(environment->start(other)) << "on its data";
    EXPECT_EQ(invoke(other, invocation(f::kRead, {}, 7)).value, Value(2));
    EXPECT_EQ(change(Change::remove, other), "done");
  }
  EXPECT_EQ(change(Change::add_learner, other), "done");
  EXPECT_EQ(members().learners, std::vector<NodeId>{other});
  EXPECT_EQ(change(Change::add_voter, other), "done");
  EXPECT_EQ(members().voters.size(), 3U);
}

TEST_F(RealOperator, DataAreCompactedAndDefragmented) {
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  for (int i = 0; i < 20; ++i) EXPECT_EQ(invoke(0, invocation(f::kWrite, i, 7)).type, OpType::ok);
  const auto maintenance = target->maintenance(*environment);
  const auto main = [&]() -> Task<> {
    const Result<void> compacted = co_await maintenance->compact(5);
    EXPECT_TRUE(compacted) << compacted.error().message;
    const Result<void> again = co_await maintenance->compact(10);
    EXPECT_FALSE(again) << "that is gone";
    const Result<void> defragmented = co_await maintenance->defragment(0);
    EXPECT_TRUE(defragmented) << defragmented.error().message;
  };
  environment->run(main());
  EXPECT_EQ(invoke(0, invocation(f::kRead, {}, 7)).value, Value(19));
}

}  // namespace
}  // namespace faultline::etcd
