#include "nemeses/maintenance.hpp"
#include "harness/core/faults/functions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/nemeses/recording.hpp"

namespace faultline::maintenance_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const Symbol kCompact = Symbol::of("compact");

struct Cluster {
  std::vector<std::string> deeds;
  bool refuses = false;
  std::vector<std::uint64_t> positions{9, 9, 2};
  std::size_t catches_up_after = 3;  // so many deeds, n3 does

  Result<void> carry_out(const std::string& deed) {
    deeds.push_back(deed);
    if (refuses) return Error{"refused"};
    if (deeds.size() == catches_up_after) positions[2] = positions[1];
    return {};
  }
};

class Operator final : public MaintenancePower {
 public:
  explicit Operator(Cluster& cluster) : cluster_(cluster) {}
  Task<Result<void>> compact(std::int64_t kept) override {
    Result<void> done = cluster_.carry_out("compact " + std::to_string(kept));
    co_return done;
  }
  Task<Result<void>> defragment(NodeId node) override {
    Result<void> done = cluster_.carry_out("defragment " + node_name(node));
    co_return done;
  }

 private:
  Cluster& cluster_;
};

class Positions final : public ContentsPower {
 public:
  Positions(const Cluster& cluster, Clock& clock) : cluster_(cluster), clock_(clock) {}
  Task<Result<Holdings>> holdings(NodeId node) override {
    co_await sleep_until(clock_, clock_.now() + 10 * kMillisecond);
    Holdings held;
    held.now.push_back({"", cluster_.positions.at(static_cast<std::size_t>(node)), ""});
    co_return held;
  }

 private:
  const Cluster& cluster_;
  Clock& clock_;
};

class MaintainedTarget final : public Target {
 public:
  Cluster cluster;
  std::optional<NodeId> who = 1;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return who; }
  std::unique_ptr<MaintenancePower> maintenance(Environment&) override {
    return std::make_unique<Operator>(cluster);
  }
  std::unique_ptr<ContentsPower> contents(Environment& environment) override {
    return std::make_unique<Positions>(cluster, environment.clock());
  }
};

struct MaintenanceTest : testing::Test {
  RecordingEnvironment environment{3};
  MaintainedTarget target;
  Cluster& cluster = target.cluster;
  NemesisContext context = nemesis_context(environment, target);
  std::unique_ptr<Nemesis> compaction = *make_compaction(context);
  std::unique_ptr<Nemesis> defragmentation = *make_defragmentation(context);
  Rng rng{7};

  MaintenanceTest() { environment.skips_waits = true; }
};

TEST_F(MaintenanceTest, TheyDoWhatTheyProposeAndBreakNothing) {
  std::set<Value> kept;
  std::set<Value> nodes;
  for (int i = 0; i < 200; ++i) {
    for (Nemesis* nemesis : {compaction.get(), defragmentation.get()}) {
      const Op proposed = *nemesis->propose(rng);
      EXPECT_THAT(cluster.deeds, IsEmpty()) << "proposing changes nothing";
      const Op done = carry_out(environment, *nemesis, proposed);
      EXPECT_TRUE(done.error.empty());
      const bool compacts = proposed.f == kCompact;
      (compacts ? kept : nodes).insert(proposed.value);
      const std::string what = compacts ? std::to_string(done.value.integer()) : done.value.text();
      const std::vector<std::string> deeds = std::exchange(cluster.deeds, {});
      if (what == "n1 n2 n3") {
        EXPECT_THAT(deeds, ElementsAre("defragment n1", "defragment n2", "defragment n3"));
      } else {
        EXPECT_THAT(deeds, ElementsAre(proposed.f.name() + " " + what));
      }
      EXPECT_THAT(nemesis->healing(), IsEmpty());
    }
  }
  EXPECT_EQ(kept, (std::set<Value>{0, 1, 10, 100, 1000}));
  EXPECT_EQ(nodes, (std::set<Value>{"n1", "n2", "n3", "leader", "n1 n2 n3"}));
}

TEST_F(MaintenanceTest, TheLeaderIsWhoeverLeads) {
  EXPECT_EQ(carry_out(environment, *defragmentation, invocation(kDefragment, "leader")).value,
            Value("n2"));
  target.who = std::nullopt;
  const Op done = carry_out(environment, *defragmentation, invocation(kDefragment, "leader"));
  EXPECT_EQ(done.error.name(), "no leader known");
  EXPECT_THAT(cluster.deeds, ElementsAre("defragment n2"));
}

TEST_F(MaintenanceTest, ANodeIsOftenDefragmentedRightAfterWhatHappenedToIt) {
  *context.event = 2;
  int aimed = 0;
  for (int i = 0; i < 100; ++i) {
    aimed += defragmentation->propose(rng)->value == Value("event") ? 1 : 0;
  }
  EXPECT_NEAR(aimed, 50, 20);
  EXPECT_EQ(carry_out(environment, *defragmentation, invocation(kDefragment, "event")).value,
            Value("n3"));
  context.event->reset();
  EXPECT_EQ(carry_out(environment, *defragmentation, invocation(kDefragment, "event")).error.name(),
            "no such node now");
}

TEST_F(MaintenanceTest, ANodeIsDefragmentedUntilItHasCaughtUpAndNotOnceMore) {
  const Op op = invocation(kDefragment, Value::List{"n3", 10'000});
  EXPECT_TRUE(carry_out(environment, *defragmentation, op).error.empty());
  EXPECT_THAT(cluster.deeds, ElementsAre("defragment n3", "defragment n3", "defragment n3"));
}

TEST_F(MaintenanceTest, ANodeThatStaysBehindIsDefragmentedOnlyUntilTheTimeIsUp) {
  cluster.catches_up_after = 1'000;
  carry_out(environment, *defragmentation, invocation(kDefragment, Value::List{"n3", 100}));
  EXPECT_EQ(environment.clock().now(), 100 * kMillisecond);
  cluster.refuses = true;
  const Op op = invocation(kDefragment, Value::List{"n3", 10'000});
  EXPECT_EQ(carry_out(environment, *defragmentation, op).error.name(), "refused");
  EXPECT_LT(environment.clock().now(), kSecond) << "a dead node is not asked again";
}

TEST_F(MaintenanceTest, TheErrorSaysWhyNot) {
  cluster.refuses = true;
  EXPECT_EQ(carry_out(environment, *compaction, invocation(kCompact, 3)).error.name(), "refused");
  EXPECT_EQ(carry_out(environment, *defragmentation, invocation(kDefragment, "n1")).error.name(),
            "refused");
}

TEST_F(MaintenanceTest, WhatMakesNoSenseIsRefused) {
  EXPECT_THROW(carry_out(environment, *compaction, invocation(kCompact, -1)), std::runtime_error);
  EXPECT_THROW(carry_out(environment, *compaction, invocation(kCompact, "x")), std::runtime_error);
  using Values = Value::List;
  for (const Value& value :
       {Value(), Value(""), Value("n4"), Value(Values{"n4", 10}), Value(Values{"n1 n2", 10}),
        Value(Values{"n1", -1}), Value(Values{"n1", 60'001}), Value(Values{"n1", "n2"})}) {
    EXPECT_THROW(carry_out(environment, *defragmentation, invocation(kDefragment, value)),
                 std::runtime_error)
        << value.to_string();
  }
  EXPECT_THAT(cluster.deeds, IsEmpty());
}

TEST(MaintenanceNemesis, NeedsATargetThatHasIt) {
  RecordingEnvironment environment(3);
  LedTarget target;
  const auto made = make_compaction(nemesis_context(environment, target));
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error().message, HasSubstr("compaction: this target has no command for it"));
  EXPECT_THAT(make_defragmentation(nemesis_context(environment, target)).error().message,
              HasSubstr("defragmentation: this target has no command for it"));
}

}  // namespace
}  // namespace faultline::maintenance_test
