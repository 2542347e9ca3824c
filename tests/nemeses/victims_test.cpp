// Random faults leave the nodes of a spared role, and their links, alone.
#include "nemeses/victims.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemeses/clock.hpp"
#include "nemeses/disk.hpp"
#include "nemeses/disk_corruption.hpp"
#include "nemeses/lag.hpp"
#include "nemeses/maintenance.hpp"
#include "nemeses/membership.hpp"
#include "nemeses/node_fault.hpp"
#include "nemeses/packet.hpp"
#include "nemeses/partition.hpp"
#include "nemeses/stall.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::victims_test {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

struct IdleLog final : LogPower {
  std::int64_t enough() const override { return 1; }
  Task<std::int64_t> write(std::int64_t entries, NodeId) override { co_return entries; }
};

struct IdleMaintenance final : MaintenancePower {
  Task<Result<void>> compact(std::int64_t) override { co_return Result<void>(); }
  Task<Result<void>> defragment(NodeId) override { co_return Result<void>(); }
};

struct Voters final : MembershipPower {
  explicit Voters(Nodes& nodes) : voters(nodes) {}
  Task<std::optional<Membership>> members() override { co_return Membership{voters, {}}; }
  Task<Result<void>> change(Change change, NodeId node) override {
    if (change != Change::lead) std::erase(voters, node);
    if (change == Change::add_voter) voters.push_back(node);
    co_return Result<void>();
  }
  Nodes& voters;
};

// Faults spare n1 and n4 of its five nodes.
struct TargetWithRoles final : Target {
  NodeId leads = 1;
  Nodes victims{1, 2, 4};
  Nodes voters{0, 1, 2, 4};

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return leads; }
  ClusterLayout layout(int size) const override { return {victims, size}; }
  std::unique_ptr<LogPower> log(Environment&) override { return std::make_unique<IdleLog>(); }
  std::unique_ptr<MaintenancePower> maintenance(Environment&) override {
    return std::make_unique<IdleMaintenance>();
  }
  std::unique_ptr<MembershipPower> membership(Environment&) override {
    return std::make_unique<Voters>(voters);
  }
};

struct Victims : testing::Test {
  Victims() {
    environment.skips_waits = true;
    context.is_slow = true;
  }

  RecordingEnvironment environment{5};
  TargetWithRoles target;
  NemesisContext context = nemesis_context(environment, target);
};

TEST_F(Victims, NoRandomFaultTouchesASparedNodeEvenIfItLeadsOrHadAnEvent) {
  for (const auto make :
       {make_partition, make_partition_clients, make_packet, make_kill, make_pause, make_stall,
        make_lag, make_clock, make_disk, make_disk_corruption, make_defragmentation}) {
    const auto nemesis = make(context);
    ASSERT_TRUE(nemesis) << nemesis.error().message;
    std::string done;
    Rng rng(7);
    for (NodeId i = 0; i < 200; ++i) {
      target.leads = i % 5;
      *context.event = i / 5 % 5;
      done += carry_out(environment, **nemesis, *(*nemesis)->propose(rng)).value.to_string();
      for (const std::string& deed : environment.take_deeds()) done += deed + "\n";
    }
    EXPECT_THAT(done,
                AllOf(Not(HasSubstr("n1")), Not(HasSubstr("n4")), testing::ContainsRegex("n[235]")))
        << (*nemesis)->functions().front().name();
  }
}

TEST_F(Victims, AScheduleMayNameASparedNode) {
  carry_out(environment, **make_kill(context), invocation(Symbol::of("kill"), "n4"));
  EXPECT_THAT(environment.take_deeds(), Contains("kill n4"));
  const Op lag = invocation(Symbol::of("lag"), Value::List{"cut", "n4", 1});
  carry_out(environment, **make_lag(context), lag);
  EXPECT_THAT(environment.take_deeds(), Contains(AllOf(HasSubstr("n4>n1"), HasSubstr("n4>n2"))));
}

TEST_F(Victims, FaultsThatNeedThreeNodesNeedThreeVictims) {
  target.victims = {1, 2};
  for (const auto make : {make_stall, make_lag, make_disk_corruption}) {
    EXPECT_THAT(make(context).error().message, HasSubstr("three nodes"));
  }
}

TEST_F(Victims, OnlyTheyAndThoseThatLostTheirVoteMustVoteInTheEnd) {
  const auto nemesis = *make_membership(context);
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Rng rng(seed);
    EXPECT_THAT(nemesis->propose(rng)->value.to_string(), Not(testing::ContainsRegex("n[14]")));
  }
  const Op removal = invocation(Symbol::of("change-members"), Value::List{"remove", "n1"});
  carry_out(environment, *nemesis, removal);
  EXPECT_EQ(carry_out(environment, *nemesis, nemesis->healing().at(0)).error.name(), "");
  EXPECT_THAT(target.voters, testing::UnorderedElementsAre(0, 1, 2, 4));
}

}  // namespace
}  // namespace faultline::victims_test
