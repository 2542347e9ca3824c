// Nodes that start slowly: the rule by itself, and whole runs of a simulated Raft whose nodes claim
// to need some time.
#include "harness/scenario/random/slow_starts.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/own_ops/ready_wait.hpp"
#include "harness/run/schedule.hpp"

namespace faultline::slow_starts_test {
namespace {

Op event(Time time, Process process, OpType type, const char* f, Value value = {}) {
  Op op = invocation(Symbol::of(f), std::move(value));
  op.time = time;
  op.process = process;
  op.type = type;
  return op;
}

Op did(Time time, const char* f, Value value = {}) {
  return event(time, kNemesis, OpType::info, f, std::move(value));
}

// Returns with how many of 100 seeds the fault is put off after these events.
int put_off(Duration first_start, const History& events, Time now, const char* f = "kill") {
  int count = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    SlowStarts starts({3, first_start, 30 * kSecond}, Rng(seed));
    for (const Op& op : events) starts.see(op);
    if (starts.puts_off(invocation(Symbol::of(f), "n1"), now)) ++count;
  }
  return count;
}

constexpr Duration kSlow = 8 * kSecond;

TEST(SlowStarts, MostButNotAllKillsAfterASlowStartArePutOff) {
  for (const Op& start : {did(0, "start", "n1"), did(0, "start-up", "n1"), did(0, "restart", "n1"),
                          did(0, "start-corruption", "n1=x")}) {
    for (const char* f : {"kill", "shut-down", "restart", "start-corruption"}) {
      EXPECT_NEAR(put_off(kSlow, {start}, 1, f), 80, 12) << start.f.name() << ", " << f;
    }
    EXPECT_EQ(put_off(kSlow, {start}, 1, "pause"), 0);
    EXPECT_EQ(put_off(kSecond, {start}, 1), 0) << "it started quickly before";
    EXPECT_EQ(put_off(kSlow, {start}, 30 * kSecond), 0) << "its time is up";
    EXPECT_EQ(put_off(kSlow, {start, did(kSlow, "await-ready")}, kSlow), 0) << "it is ready";
  }
  EXPECT_EQ(put_off(kSlow, {}, 1), 0);
}

TEST(SlowStarts, AQuickRestartOutweighsASlowFirstStart) {
  const auto again_after = [](Duration ready) {
    const History events{did(0, "start", "n1"), did(ready, "await-ready"),
                         did(kSlow, "restart", "n1")};
    return put_off(kSlow, events, kSlow);
  };
  EXPECT_EQ(again_after(kSecond), 0);
  EXPECT_GT(again_after(kSlow), 0);
}

TEST(SlowStarts, RestartsAreSlowUntilAClientOfTheNodeIsServedSoon) {
  const auto after = [](History events, Duration first_start = kSecond) {
    events.insert(events.begin(), did(0, "restart", "n1"));
    events.push_back(did(2 * kSecond, "restart", "n1"));
    return put_off(first_start, events, 3 * kSecond);
  };
  const auto served = [](Process process) {
    return History{event(1, process, OpType::invoke, "read"),
                   event(2, process, OpType::ok, "read")};
  };
  EXPECT_GT(after({}), 0);
  EXPECT_EQ(after(served(3)), 0);
  EXPECT_GT(after(served(1)), 0) << "it is a client of n2";
  EXPECT_GT(after({served(3).back()}), 0) << "the answer was on its way before the restart";
  EXPECT_GT(after(served(3), kSlow), 0) << "another node may have answered";
}

// Runs Raft with kills. Its nodes are ready a certain time after each start.
class Cluster {
 public:
  Cluster(Duration first_start, Duration restart) : first_start_(first_start), restart_(restart) {
    plan.nemeses = {"kill"};
    plan.nodes = 3;
    plan.rate = 20;
    plan.compare = false;
    plan.time_limit = 200 * kSecond;
  }

  History run(const Schedule* schedule = nullptr) {
    Parts parts = *assemble(plan);
    clock_ = &parts.environment->clock();
    started_.clear();
    parts.target = std::make_unique<Slow>(*this, std::move(parts.target));
    add_ready_wait(parts.own_ops, *parts.environment, parts.target->readiness(*parts.environment));
    History history;
    RunHooks hooks;
    hooks.record = [&](const Op& op) {
      history.push_back(op);
      if (op.is_nemesis() && op.type == OpType::info) see(op);
    };
    EXPECT_TRUE(run_test(plan, parts, hooks, schedule));
    return history;
  }

  TestPlan plan;
  int kills = 0;
  int early_kills = 0;  // while a node was starting

 private:
  struct Readiness final : ReadinessPower {
    explicit Readiness(Cluster& of) : cluster(of) {}
    Task<std::string> why_not_ready(NodeId node) override {
      co_return cluster.is_starting(node_name(node)) ? "it is starting" : "";
    }
    Duration start_timeout() const override { return 30 * kSecond; }
    Cluster& cluster;
  };

  struct Slow final : Target {
    Slow(Cluster& of, std::unique_ptr<Target> raft) : cluster(of), inner(std::move(raft)) {}
    Task<Result<void>> start(Environment& environment) override {
      co_await sleep_until(environment.clock(), cluster.first_start_);
      Result<void> started = co_await inner->start(environment);
      co_return started;
    }
    std::unique_ptr<Client> connect(Environment& environment, NodeId node,
                                    Process process) override {
      return inner->connect(environment, node, process);
    }
    Task<std::optional<Leader>> leader(Environment& environment) override {
      return inner->leader(environment);
    }
    std::unique_ptr<ReadinessPower> readiness(Environment&) override {
      return std::make_unique<Readiness>(cluster);
    }
    Cluster& cluster;
    std::unique_ptr<Target> inner;
  };

  bool is_starting(const std::string& node) const {
    const auto found = started_.find(node);
    return found != started_.end() && clock_->now() - found->second < restart_;
  }

  void see(const Op& done) {
    const std::string& f = done.f.name();
    const std::set<std::string> nodes = nodes_in(done.value);
    if ((f == "kill" || f == "restart") && !nodes.empty()) {
      ++kills;
      if (std::ranges::any_of(nodes, [this](const auto& node) { return is_starting(node); })) {
        ++early_kills;
      }
    }
    if (f != "start" && f != "restart") return;
    for (const std::string& node : nodes) started_[node] = done.time;
  }

  const Duration first_start_;
  const Duration restart_;
  const Clock* clock_ = nullptr;
  std::map<std::string, Time> started_;
};

TEST(SlowNodes, AreUsuallyKilledOnlyWhenTheyAreReady) {
  Cluster cluster(kSlow, kSlow);
  for (cluster.plan.seed = 1; cluster.plan.seed <= 3; ++cluster.plan.seed) cluster.run();
  EXPECT_GT(cluster.kills, 30);
  EXPECT_GT(cluster.early_kills, 0);
  EXPECT_LT(3 * cluster.early_kills, cluster.kills);
}

TEST(SlowNodes, ThatNeverBecomeReadyDoNotHoldUpTheRun) {
  Cluster cluster(kSlow, 1'000 * kSecond);
  const History history = cluster.run();
  EXPECT_GT(cluster.kills, 3);
  const auto healed = std::ranges::find(history, f::kHealed, &Op::f);
  ASSERT_NE(healed, history.end());
  EXPECT_LT(healed->time - history.front().time, cluster.plan.time_limit + 5 * kSecond);
}

TEST(SlowNodes, HaveTheSameHistoryAgainByItsSchedule) {
  Cluster cluster(kSlow, kSlow);
  cluster.plan.time_limit = 40 * kSecond;
  const History history = cluster.run();
  ASSERT_GT(std::ranges::count(history, kAwaitReady, &Op::f), 0);
  const Schedule schedule = schedule_of(history, Aims::as_given);
  EXPECT_TRUE(cluster.run(&schedule) == history);
}

TEST(QuickNodes, AreKilledWithoutAWait) {
  Cluster cluster(0, 0);
  cluster.plan.time_limit = 40 * kSecond;
  const History history = cluster.run();
  EXPECT_GT(cluster.kills, 10);
  EXPECT_EQ(std::ranges::count(history, kAwaitReady, &Op::f), 0);
}

}  // namespace
}  // namespace faultline::slow_starts_test
