#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>

#include "harness/environments/sim/sim_environment.hpp"
#include "tests/harness/environments/sim/scripted_node.hpp"

namespace faultline::sim::points_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr LinkBehaviour kPerfect{kMillisecond, 0, 0, 0, 0, 0};
constexpr Duration kDelay = 300 * kMillisecond;

// The fixture plays the nemesis and one client. Node n1 gets the request and has the trap.
struct SimPointsTest : testing::Test {
  Script script;
  SimEnvironment environment{2, kPerfect, Rng(1)};
  Powers powers = environment.powers();
  PointPower& power = dynamic_cast<PointPower&>(*powers.processes);
  Clock& clock = environment.clock();
  std::optional<Strike> strike;
  Answer answer;
  Duration answered_after = 0;

  void SetUp() override {
    environment.count_points();
    ASSERT_TRUE(
        powers.hosting->install({[this](NodeId, int, Rng) { return scripted_node(script); }, {}}));
    environment.run(ask("reply:started"));
    script.take();
  }

  Task<> ask(Bytes words) {
    const Time begin = clock.now();
    answer = co_await powers.hosting->request(0, std::move(words), kSecond);
    answered_after = clock.now() - begin;
  }

  Task<> trap_while_asking(Trap trap, Bytes words) {
    asio::co_spawn(co_await asio::this_coro::executor, ask(std::move(words)), asio::detached);
    strike = co_await power.await_trap(std::move(trap), clock.now() + kSecond);
    if (!strike) co_return;
    const Effect effect = strike->fault.effect;
    if (effect == Effect::kill) power.kill_processes(0);
    if (effect == Effect::power) powers.processes->kill(0);
    if (effect == Effect::pause) powers.processes->pause(0);
    if (effect == Effect::isolate) powers.network->cut({{0, 1}, {1, 0}});
  }

  void run(const char* fault, const char* point, const char* words, std::int64_t count = 1) {
    Trap trap{.nodes = {0}, .count = count, .delay = kDelay};
    trap.snares.push_back({point, PointFault::named(fault).value_or(PointFault{})});
    environment.run(trap_while_asking(std::move(trap), words));
  }
  void run_for(Duration duration) { environment.run(sleep_until(clock, clock.now() + duration)); }

  // Returns the messages that arrive within the duration, or have arrived before.
  std::vector<std::string> messages_within(Duration duration) {
    run_for(duration);
    std::vector<std::string> seen = script.take();
    std::erase_if(seen, [](const std::string& line) { return !line.starts_with("msg "); });
    return seen;
  }
  std::string restart() {
    powers.processes->start(0);
    return script.take().back();
  }
  std::vector<std::string> names() {
    std::vector<std::string> all;
    for (const PointCount& point : power.points()) all.push_back(point.name);
    return all;
  }
};

TEST_F(SimPointsTest, APointIsNamedByItsEffectAndItsCause) {
  environment.run(ask("write:a sync send:2:rewrite:b reply:x"));
  run_for(kSecond);
  EXPECT_THAT(names(), ElementsAre("rename log on message starting", "send client on request",
                                   "send node message on request", "sync log on request",
                                   "write log on request"));
}

TEST_F(SimPointsTest, ANodeIsStartingInEachLifeUntilItSends) {
  powers.processes->kill(0);
  script.on_start = "write:a send:2:x rewrite:b";
  restart();
  EXPECT_THAT(names(), ElementsAre("rename log on start", "send client on request",
                                   "send node message on start", "write log on start starting"));
}

TEST_F(SimPointsTest, ASyncOfNothingIsNotAPoint) {
  environment.run(ask("sync reply:x"));
  EXPECT_THAT(names(), ElementsAre("send client on request"));
}

TEST_F(SimPointsTest, AKillKeepsAllThatWasWrittenBeforeThePoint) {
  run("kill-before", "write log", "write:a write:b write:c write:d write:e write:f", 6);
  EXPECT_EQ(restart(), "start a b c d e");
}

TEST_F(SimPointsTest, AKillDoesNotMakeWritesDurable) {
  run("kill-before", "sync log", "write:a write:b write:c write:d write:e write:f sync");
  const std::string all = restart();
  EXPECT_EQ(all, "start a b c d e f");
  powers.processes->kill(0);
  EXPECT_NE(restart(), all);
}

TEST_F(SimPointsTest, PowerFailsAfterTheSyncAndBeforeWhatFollows) {
  run("power-after", "sync log", "write:a write:b write:c write:d sync write:e send:2:x");
  EXPECT_THAT(messages_within(kSecond), IsEmpty());
  EXPECT_EQ(restart(), "start a b c d");
}

TEST_F(SimPointsTest, TheLogIsReplacedOnlyIfPowerFailsAfterTheRename) {
  run("power-before", "rename log", "write:old sync rewrite:new");
  EXPECT_EQ(restart(), "start old");
  environment.run(ask("reply:started"));
  run("power-after", "rename log", "rewrite:new");
  EXPECT_EQ(restart(), "start new");
}

TEST_F(SimPointsTest, APausedNodeGoesOnAtThePointAndCountsItOnce) {
  run("pause-before", "write log", "send:2:one write:a send:2:two");
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 one"));
  powers.processes->resume(0);
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 two"));
  EXPECT_EQ(power.points().back().times, 1U);
}

TEST_F(SimPointsTest, MessagesBeforeAnIsolationArrive) {
  run("isolate-before", "send node", "send:2:one send:2:two send:2:three", 2);
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 one"));
  powers.network->heal();
  run("isolate-after", "send node", "send:2:one send:2:two send:2:three", 2);
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 one", "msg n1 two"));
}

TEST_F(SimPointsTest, AnIsolationLetsNothingPassAnEarlierCut) {
  powers.network->cut({{0, 1}});
  run("isolate-after", "send node", "send:2:one");
  EXPECT_TRUE(strike);
  EXPECT_THAT(messages_within(kSecond), IsEmpty());
}

TEST_F(SimPointsTest, OnlyOneMessageIsHeldBack) {
  run("delay", "send node", "send:2:one send:2:two");
  EXPECT_THAT(messages_within(kDelay), ElementsAre("msg n1 two"));
  EXPECT_THAT(messages_within(kMillisecond), ElementsAre("msg n1 one"));
}

TEST_F(SimPointsTest, AResetLosesOnlyOneMessage) {
  run("reset", "send node", "send:2:one send:2:two");
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 two"));
}

TEST_F(SimPointsTest, ASlowSyncBlocksTheNode) {
  run("delay", "sync log", "write:a sync send:2:one");
  EXPECT_THAT(messages_within(kDelay), IsEmpty());
  EXPECT_THAT(messages_within(kDelay), ElementsAre("msg n1 one"));
}

TEST_F(SimPointsTest, AnAnswerIsHeldBackOrLostWithItsConnection) {
  run("delay", "send client", "reply:late");
  run_for(kSecond);
  EXPECT_EQ(answer.bytes, "late");
  EXPECT_EQ(answered_after, kDelay + 2 * kMillisecond);
  run("reset", "send client", "reply:lost");
  run_for(kSecond);
  EXPECT_EQ(answer.kind, Answer::Kind::timeout);
  EXPECT_EQ(answered_after, 2 * kMillisecond);
}

TEST_F(SimPointsTest, ADiskErrorNeverStrikes) {
  run("eio", "write log", "write:a reply:done");
  EXPECT_FALSE(strike);
  EXPECT_EQ(answer.bytes, "done");
}

TEST_F(SimPointsTest, ATrapIsGoneAfterItsDeadline) {
  run("reset", "send node", "reply:x");
  EXPECT_FALSE(strike);
  environment.run(ask("send:2:one reply:x"));
  EXPECT_THAT(messages_within(kSecond), ElementsAre("msg n1 one"));
}

TEST_F(SimPointsTest, TheDeadlineOfAnEarlierTrapDoesNotEndALaterOne) {
  run("reset", "send node", "send:2:one");
  run_for(kDelay);
  const Time begin = clock.now();
  run("reset", "rename log", "reply:x");
  EXPECT_EQ(clock.now(), begin + kSecond);
}

TEST(SimPoints, AreCountedOnlyOnRequest) {
  Script script{.on_start = "write:a"};
  SimEnvironment environment{1, kPerfect, Rng(1)};
  const Powers powers = environment.powers();
  ASSERT_TRUE(
      powers.hosting->install({[&script](NodeId, int, Rng) { return scripted_node(script); }, {}}));
  EXPECT_THAT(dynamic_cast<PointPower&>(*powers.processes).points(), IsEmpty());
}

}  // namespace
}  // namespace faultline::sim::points_test
