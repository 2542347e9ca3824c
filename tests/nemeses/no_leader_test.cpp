// A fault that is aimed at the leader of a target without one would do nothing.
#include <gtest/gtest.h>

#include "nemeses/clock.hpp"
#include "nemeses/disk.hpp"
#include "nemeses/lag.hpp"
#include "nemeses/maintenance.hpp"
#include "nemeses/node_fault.hpp"
#include "nemeses/packet.hpp"
#include "nemeses/partition.hpp"
#include "nemeses/stall.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::no_leader_test {
namespace {

struct IdleLog final : LogPower {
  std::int64_t enough() const override { return 1; }
  Task<std::int64_t> write(std::int64_t entries, NodeId) override { co_return entries; }
};

struct IdleMaintenance final : MaintenancePower {
  Task<Result<void>> compact(std::int64_t) override { co_return Result<void>(); }
  Task<Result<void>> defragment(NodeId) override { co_return Result<void>(); }
};

struct AbleTarget final : Target {
  bool is_led = false;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return std::nullopt; }
  bool has_leader() const override { return is_led; }
  std::unique_ptr<LogPower> log(Environment&) override { return std::make_unique<IdleLog>(); }
  std::unique_ptr<MaintenancePower> maintenance(Environment&) override {
    return std::make_unique<IdleMaintenance>();
  }
};

TEST(NoLeader, OnlyATargetWithALeaderHasFaultsAimedAtIt) {
  for (const auto make :
       {make_partition, make_partition_clients, make_packet, make_kill, make_pause, make_stall,
        make_lag, make_clock, make_disk, make_defragmentation}) {
    for (const bool is_led : {false, true}) {
      RecordingEnvironment environment(3);
      AbleTarget target;
      target.is_led = is_led;
      NemesisContext context = nemesis_context(environment, target);
      context.is_slow = true;
      const auto nemesis = make(context);
      ASSERT_TRUE(nemesis) << nemesis.error().message;
      int aimed = 0;
      for (std::uint64_t seed = 0; seed < 200; ++seed) {
        Rng rng(seed);
        const std::optional<Op> op = (*nemesis)->propose(rng);
        ASSERT_TRUE(op);
        EXPECT_EQ((*nemesis)->objection(*op), "");
        if (op->value.to_string().find(kLeader) != std::string::npos) ++aimed;
      }
      EXPECT_EQ(aimed > 0, is_led) << (*nemesis)->functions().front().name();
    }
  }
}

TEST(NoLeader, AScheduleMayStillNameIt) {
  RecordingEnvironment environment(3);
  AbleTarget target;
  const auto kill = make_kill(nemesis_context(environment, target));
  EXPECT_EQ((*kill)->objection(invocation(Symbol::of("kill"), kLeader)), "");
  const auto partition = make_partition(nemesis_context(environment, target));
  const Op cut = invocation(Symbol::of("start-partition"), Value::List{kLeader});
  EXPECT_EQ((*partition)->objection(cut), "");
}

}  // namespace
}  // namespace faultline::no_leader_test
