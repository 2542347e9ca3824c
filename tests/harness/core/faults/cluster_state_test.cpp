#include "harness/core/faults/cluster_state.hpp"

#include <gmock/gmock.h>

#include <set>

namespace faultline::cluster_state_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;
using List = Value::List;

Op done(const char* f, const Value& value = {}, const char* error = "") {
  Op op = completion(invocation(Symbol::of(f), value), OpType::info, Symbol::of(error));
  op.process = kNemesis;
  return op;
}

TEST(FaultKinds, HaveFunctionsAndStepsOfTheirOwn) {
  std::set<std::string_view> steps;
  for (const FaultKind& kind : fault_kinds()) {
    std::vector<FaultFunction> functions = kind.blows;
    if (!kind.strike.f.empty()) functions.insert(functions.end(), {kind.strike, kind.cure});
    for (const FaultFunction& function : functions) {
      EXPECT_EQ(fault_kind_of(function.f), &kind) << kind.name;
      EXPECT_TRUE(function.step.empty() || steps.insert(function.step).second) << function.step;
    }
  }
}

TEST(FaultOp, ReadsNodesSettingsLinksAndChanges) {
  EXPECT_FALSE(FaultOp::of(done("leader", "n1")));
  const FaultOp disk = FaultOp::of(done("fail-disk", "n1=full n3=slow")).value();
  EXPECT_THAT(disk.settings, ElementsAre(Pair(0, "full"), Pair(2, "slow")));
  const FaultOp cut = FaultOp::of(done("start-partition", List{"one", "n1>n2 clients>n1"})).value();
  EXPECT_THAT(cut.nodes, IsEmpty());
  EXPECT_EQ(cut.links, (LinkSet{{0, 1}, {kClients, 0}}));
  const FaultOp change = FaultOp::of(done("cut-and-change", List{"remove", "n2", "n1 n3"})).value();
  ASSERT_EQ(change.changes.size(), 1U);
  EXPECT_EQ(change.changes[0].node, 1);
  EXPECT_THAT(change.nodes, ElementsAre(1));
  EXPECT_THAT(change.named, ElementsAre(0, 1, 2));
  EXPECT_THAT(FaultOp::of(done("recover", "n1=n2"))->named, ElementsAre(0));
}

TEST(FaultOp, AStrikeAmountsToTheNemesisThatDoesTheSame) {
  const auto like = [](const char* fault, const char* point) {
    return FaultOp::of(done("strike", List{fault, point, "n1"}))->amounts_to();
  };
  EXPECT_EQ(like("power-after", "write log"), "kill");
  EXPECT_EQ(like("isolate-after", "send node"), "partition");
  EXPECT_EQ(like("delay", "sync log"), "disk");
  EXPECT_EQ(like("delay", "send node"), "packet");
}

TEST(ClusterState, ACureEndsOnlyItsOwnFaultsAndAKillEndsAPause) {
  ClusterState cluster({0, 1, 2});
  cluster.see(done("pause", "n1 n2"));
  cluster.see(done("kill", "n1"));
  cluster.see(done("kill", "n3", "no such node now"));
  EXPECT_THAT(cluster.with(Harm::paused), ElementsAre(1));
  EXPECT_THAT(cluster.with(Harm::down), ElementsAre(0));
  cluster.see(done("resume", "n1"));
  EXPECT_FALSE(cluster.has_majority());
  cluster.see(done("start", "n1"));
  EXPECT_TRUE(cluster.has_latest_started());
  EXPECT_THAT(cluster.up(), ElementsAre(0, 2));
}

TEST(ClusterState, AWipeRestartsAPausedNodeButNotOneThatIsDown) {
  ClusterState cluster({0, 1, 2});
  for (const Op& op :
       {done("pause", "n1"), done("kill", "n2"), done("wipe", "n1"), done("wipe", "n2")})
    cluster.see(op);
  EXPECT_THAT(cluster.running(), ElementsAre(0, 2));
}

TEST(ClusterState, ASchedulesCureOfAnotherKindStartsANodeToo) {
  ClusterState cluster({0});
  cluster.see(done("shut-down", "n1"));
  cluster.see(done("start", "n1"));
  EXPECT_THAT(cluster.running(), ElementsAre(0));
}

TEST(ClusterState, APartitionTakesThePlaceOfTheOneBefore) {
  ClusterState cluster({0, 1, 2});
  const auto cut = [&](const char* links, const NodeSet& isolated) {
    const Op op = partition_with(links_of(links), isolated);
    cluster.see(done(op.f.name().c_str(), op.value));
  };
  cut("n1>n2 n1>n3 n2>n1 n3>n1", {0});
  EXPECT_THAT(cluster.with(Harm::isolated), ElementsAre(0));
  cut("n1>n3 n2>n3", {});
  EXPECT_THAT(cluster.with(Harm::isolated), IsEmpty());
  EXPECT_THAT(cluster.up(), ElementsAre(0, 1));
  cut("", {});
  EXPECT_THAT(cluster.cut(), IsEmpty());
}

TEST(ClusterState, ARemovalThatWasNotConfirmedOnlyPutsTheVoteInDoubt) {
  ClusterState cluster({0, 1, 2});
  cluster.see(done("begin-change", List{"remove", "n1"}));
  cluster.see(done("change-members", List{"remove", "n2"}));
  EXPECT_THAT(cluster.with(Harm::removed), ElementsAre(1));
  EXPECT_FALSE(cluster.is_voter(0));
  cluster.see(done("restore-members"));
  EXPECT_TRUE(cluster.is_voter(0));
  EXPECT_THAT(cluster.harms(), IsEmpty());
}

TEST(ClusterState, ANodeThatEndedByItselfIsDownUntilItIsStarted) {
  ClusterState cluster({0, 1, 2});
  for (const char* node : {"n1", "n2", "n3"}) cluster.see(done("died", List{node, "exited"}));
  cluster.see(done("restarted", "n1"));
  cluster.see(done("restore-disk", "n2"));
  cluster.see(done("healed"));
  EXPECT_THAT(cluster.with(Harm::down), ElementsAre(2));
}

}  // namespace
}  // namespace faultline::cluster_state_test
