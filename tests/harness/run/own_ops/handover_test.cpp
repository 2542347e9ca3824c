#include "harness/run/own_ops/handover.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"
#include "tests/harness/run/own_ops/nemesis_process.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class Refusing final : public MembershipPower {
 public:
  explicit Refusing(std::vector<NodeId> voters) : voters_(std::move(voters)) {}
  Task<std::optional<Membership>> members() override { co_return Membership{voters_, {}}; }
  Task<Result<void>> change(Change, NodeId) override {
    Result<void> refused = Error{"refused"};
    co_return refused;
  }

 private:
  const std::vector<NodeId> voters_;
};

// Hands nothing over; another node leads as soon as the leader was stopped.
class StubbornTarget final : public Target {
 public:
  explicit StubbornTarget(RecordingEnvironment& environment) : environment_(environment) {}
  NodeId leads = 0;
  bool has_others = true;
  std::vector<std::string> deeds;
  std::vector<NodeId> voters;  // none: its members are fixed
  std::vector<NodeId> victims{0, 1, 2};

  ClusterLayout layout(int size) const override { return {victims, size}; }
  std::unique_ptr<MembershipPower> membership(Environment&) override {
    return voters.empty() ? nullptr : std::make_unique<Refusing>(voters);
  }

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override {
    for (std::string& deed : environment_.take_deeds()) {
      if (has_others && deed == "kill " + node_name(leads)) leads = (leads + 1) % 3;
      deeds.push_back(std::move(deed));
    }
    co_return leads;
  }

 private:
  RecordingEnvironment& environment_;
};

struct Stopping : testing::Test {
  Stopping() { environment.skips_waits = true; }

  Op hand_over(const Op& op, Handover kind = Handover::required) {
    NemesisProcess process;
    add_handover(process.ops, environment, target, kind);
    return carry_out(environment, process, op);
  }

  RecordingEnvironment environment{3};
  StubbornTarget target{environment};
};

TEST_F(Stopping, ALeaderThatCannotHandOverIsStoppedUntilAnotherNodeLeads) {
  const Op done = hand_over(hand_over_to(2));
  EXPECT_TRUE(done.error.empty());
  EXPECT_EQ(done.value, Value("n2"));
  EXPECT_THAT(target.deeds, ElementsAre("kill n1", "start n1"));
}

TEST_F(Stopping, TheLeaderIsStartedAgainIfNobodyElseLeads) {
  target.has_others = false;
  const Op done = hand_over(hand_over_to(2));
  EXPECT_EQ(done.error.name(), "nobody else came to lead");
  EXPECT_THAT(target.deeds, ElementsAre("kill n1", "start n1"));
}

TEST_F(Stopping, ALeaderThatFaultsSpareIsNotStopped) {
  target.victims = {1, 2};
  const Op done = hand_over(hand_over_to(2));
  EXPECT_EQ(done.error.name(), "faults spare the node that leads");
  EXPECT_THAT(target.deeds, IsEmpty());
}

TEST_F(Stopping, ANodeThatNeedNotLeadIsLeftOutWithTheReason) {
  target.has_others = false;
  const Op done = hand_over(hand_over_to(2), Handover::worth_a_try);
  EXPECT_EQ(done.error.name(), "left out: nobody else came to lead");
}

TEST_F(Stopping, ANodeThatLostItsVoteIsLeftOut) {
  target.voters = {0, 1};
  EXPECT_EQ(hand_over(hand_over_to(1)).error.name(), "refused");
  EXPECT_EQ(hand_over(hand_over_to(2)).error.name(), "left out: refused");
}

TEST_F(Stopping, AnOpThatNamesNoNodeIsRefused) {
  EXPECT_THROW(hand_over(invocation(kHandOver)), std::runtime_error);
  EXPECT_THROW(hand_over(hand_over_to(3)), std::runtime_error);
}

History run(const TestPlan& plan) {
  Parts parts = *assemble(plan);
  History history;
  RunHooks hooks;
  hooks.record = [&history](const Op& op) { history.push_back(op); };
  const auto ran = run_test(plan, parts, hooks);
  EXPECT_TRUE(ran) << ran.error().message;
  return history;
}

TestPlan short_plan(const std::string& target, std::uint64_t seed) {
  TestPlan plan;
  plan.target = target;
  plan.seed = seed;
  plan.time_limit = 5 * kSecond;
  plan.all_lead = true;
  return plan;
}

// Returns the nodes that came to lead after the heal, each with the keys that were read under it.
std::map<std::string, std::set<Value>> read_under(const History& history) {
  std::map<std::string, std::set<Value>> read;
  std::string leader;
  for (const Op& op : history) {
    if (op.is_nemesis() && op.f == kHandOver && op.type == OpType::info) {
      EXPECT_TRUE(op.error.empty()) << op.error.name();
      leader = op.value.to_string();
    }
    const bool is_read = !op.is_nemesis() && op.f == f::kRead && op.type == OpType::ok;
    if (!leader.empty() && is_read) read[leader].insert(op.key);
  }
  return read;
}

TEST(AllLead, EveryKeyIsReadUnderEveryLeader) {
  for (const char* target : {"raft", "paxos"}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      SCOPED_TRACE(target + (" seed " + std::to_string(seed)));
      const TestPlan plan = short_plan(target, seed);
      const History history = run(plan);
      std::set<Value> keys;
      for (const Op& op : history) {
        if (!op.key.is_nothing()) keys.insert(op.key);
      }
      const auto read = read_under(history);
      EXPECT_EQ(read.size(), static_cast<std::size_t>(plan.nodes) - 1);  // one led before
      for (const auto& [leader, its] : read) EXPECT_EQ(its, keys) << leader;
    }
  }
}

TEST(AllLead, WhereNobodyLeadsNobodyIsAskedTo) {
  TestPlan plan = short_plan("dynamo", 1);
  plan.workload = "rw-register";
  EXPECT_THAT(read_under(run(plan)), IsEmpty());
}

TEST(AllLead, NothingIsEnqueuedTwice) {
  TestPlan plan = short_plan("raft", 1);
  plan.workload = "queue";
  std::set<std::pair<Value, Value>> enqueued;
  for (const Op& op : run(plan)) {
    if (op.f != f::kEnqueue || op.type != OpType::invoke) continue;
    EXPECT_TRUE(enqueued.emplace(op.key, op.value).second) << to_string(op);
  }
  EXPECT_FALSE(enqueued.empty());
}

TEST(AllLead, WithoutFaultsNoneIsMade) {
  TestPlan plan = short_plan("raft", 1);
  plan.nemeses = {"none"};
  std::set<std::string> marks;
  for (const Op& op : run(plan)) {
    if (op.is_nemesis()) marks.insert(op.f.name());
  }
  EXPECT_THAT(marks, ElementsAre("compare-nodes", "finished", "hand-over", "healed"));
}

}  // namespace
}  // namespace faultline
