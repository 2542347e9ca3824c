#include "nemeses/stall.hpp"
#include "harness/core/faults/functions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "nemeses/packet.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline::stall_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Values = Value::List;

struct StallTest : testing::Test {
  RecordingEnvironment environment{3};
  LedTarget target;
  NemesisContext context = nemesis_context(environment, target);
  std::unique_ptr<Nemesis> nemesis = *make_stall(context);

  StallTest() { environment.skips_waits = true; }

  Op stall(const Value& node, const Value& peers) {
    return carry_out(environment, *nemesis,
                     invocation(kStall, Values{node, peers, 800, 3'000, 400}));
  }
};

TEST_F(StallTest, ClientsReachTheNodeBeforeItsSlowPeerAndThatBeforeTheOthers) {
  stall("n1", "n3");
  EXPECT_THAT(environment.take_deeds(),
              ElementsAre("cut clients>n1 n1>clients", "impair n1>n3: hold 800ms", "pause n1",
                          "impair n1>n3 n3>n1: hold 3.4s", "cut clients>n1 n1>clients n1>n2 n2>n1",
                          "resume n1", "cut n1>n2 n2>n1", "heal", "impair : nothing"));
  EXPECT_EQ(environment.clock().now(), (800 + 3'000 + 400) * kMillisecond);
  EXPECT_THAT(nemesis->healing(), IsEmpty());
}

TEST_F(StallTest, TheCompletionNamesTheLeaderAndItsPeers) {
  target.who = 1;
  EXPECT_EQ(stall("leader", 0).value, Value(Values{"n2", "n1", 800, 3'000, 400}));
  EXPECT_EQ(stall("leader", 1).value, Value(Values{"n2", "n3", 800, 3'000, 400}));
}

TEST_F(StallTest, WithoutALeaderAnotherNodeStallsUnlessThePeersAreNamed) {
  EXPECT_EQ(stall("leader", 1).value, Value(Values{"n2", "n3", 800, 3'000, 400}));
  environment.take_deeds();
  EXPECT_EQ(stall("leader", "n3").error.name(), "no leader known");
  EXPECT_THAT(environment.take_deeds(), IsEmpty());
}

TEST_F(StallTest, ANodeThatSomebodyElsePausedIsNotResumed) {
  environment.immune = {0};
  EXPECT_EQ(stall("n1", "n3").error.name(), "no such node now");
  const std::vector<std::string> deeds = environment.take_deeds();
  EXPECT_THAT(deeds, Not(Contains("resume n1")));
  EXPECT_THAT(deeds, Contains("heal"));
  EXPECT_EQ(deeds.back(), "impair : nothing");
}

TEST_F(StallTest, AHealThatFailsIsTriedAgainAndThenEndsTheRun) {
  environment.failures = 1;
  EXPECT_EQ(stall("n1", "n3").error.name(), "n1: no connection");
  EXPECT_THAT(environment.take_deeds(), Contains("resume n1").Times(2));
  environment.failures = 2;
  EXPECT_THROW(stall("n1", "n3"), std::runtime_error);
}

TEST_F(StallTest, TheFaultsOfOtherNemesesGoOnAfterwards) {
  const std::unique_ptr<Nemesis> packet = *make_packet(context);
  carry_out(environment, *packet,
            invocation(Symbol::of("start-packet"), Values{"loss 20%", "link", "n2>n3"}));
  context.cuts->cut("partition", {{2, 1}});
  stall("n1", "n3");
  std::vector<std::string> deeds = environment.take_deeds();
  deeds.erase(deeds.begin(), deeds.end() - 2);
  EXPECT_THAT(deeds, ElementsAre("cut n3>n2", "impair n2>n3: loss 20%"));
}

TEST(Stall, OfFiveNodesAnyTwoMayBeSlowAndAllIsOverBeforeConnectionsEnd) {
  RecordingEnvironment environment(5);
  environment.skips_waits = true;
  LedTarget target;
  target.who = 0;
  NemesisContext context = nemesis_context(environment, target);
  context.is_slow = true;
  const std::unique_ptr<Nemesis> nemesis = *make_stall(context);
  Rng rng(7);
  std::set<Value> nodes;
  std::set<Value> peers_of_leader;
  for (int i = 0; i < 200; ++i) {
    const Values done = carry_out(environment, *nemesis, *nemesis->propose(rng)).value.items();
    nodes.insert(done.at(0));
    if (done.at(0) == Value("n1")) peers_of_leader.insert(done.at(1));
    EXPECT_LT(done.at(2).integer() / 4 + done.at(3).integer() + done.at(4).integer(), 5'000);
  }
  EXPECT_EQ(nodes.size(), 5U);
  EXPECT_EQ(peers_of_leader, (std::set<Value>{"n2 n3", "n3 n4", "n4 n5", "n2 n5"}));
}

TEST_F(StallTest, AValueOfAnotherShapeIsRefused) {
  for (const Value& value :
       {Value(), Value("n1"), Value(Values{"n4", "n2", 1, 1, 1}),
        Value(Values{"n1", "n4", 1, 1, 1}), Value(Values{"n1 n2", "n3", 1, 1, 1}),
        Value(Values{"n1", -1, 1, 1, 1}), Value(Values{"n1", "n2", 1, 60'001, 1}),
        Value(Values{"n1", "n2", 1, 1})}) {
    EXPECT_THROW(carry_out(environment, *nemesis, invocation(kStall, value)), std::runtime_error)
        << value.to_string();
  }
  EXPECT_THAT(environment.take_deeds(), IsEmpty());
}

TEST(Stall, NeedsThreeNodes) {
  RecordingEnvironment environment(2);
  LedTarget target;
  const auto made = make_stall(nemesis_context(environment, target));
  ASSERT_FALSE(made);
  EXPECT_THAT(made.error().message, HasSubstr("three nodes"));
}

}  // namespace
}  // namespace faultline::stall_test
