#include "harness/run/health_wait.hpp"
#include "harness/core/faults/fault_periods.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>

#include "harness/run/back_off_wait.hpp"
#include "tests/harness/run/hosts.hpp"
#include "tests/harness/verdict/story.hpp"

namespace faultline::health_wait_test {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

constexpr const char* kExit = "exited with status 1";

struct HealthWaitTest : testing::Test {
  watched::Hosts hosts;
  watched::LedTarget target;
  std::function<void(NodeId)> on_start = [](NodeId) {};
  std::function<bool()> should_stop = [] { return false; };
  int starts = 0;
  Time took = 0;
  std::vector<DownMark> down;
  ClusterWatch watch{target,
                     hosts,
                     {[](const Leader&) {}, [](NodeId, const std::string&) {},
                      [this](NodeId node) {
                        ++starts;
                        on_start(node);
                      }}};

  Task<> main() {
    const auto executor = co_await asio::this_coro::executor;
    watch.see_all_healed();
    asio::co_spawn(executor, watch.run(), asio::detached);
    HealthWait wait{target, hosts, watch, 10 * kSecond, should_stop};
    down = co_await await_health(std::move(wait));
    took = hosts.clock().now();
    watch.stop();
    co_await sleep_until(hosts.clock(), took + 20 * kSecond);
  }
  void wait() { hosts.run(main()); }

  void ends_after(Duration life, NodeId node) {
    hosts.clock().call_at(hosts.clock().now() + life,
                          [this, node] { hosts.deaths[static_cast<std::size_t>(node)] = kExit; });
  }
};

TEST_F(HealthWaitTest, TakesNoTimeIfAllIsWell) {
  target.why_not_ready = [](NodeId, Time) { return ""; };
  wait();
  EXPECT_THAT(down, IsEmpty());
  EXPECT_EQ(took, 0);
}

TEST_F(HealthWaitTest, ANodeThatIsGivenUpIsNotStartedWhileOthersAreAwaited) {
  target.why_not_ready = [](NodeId, Time) { return "no leader"; };
  hosts.deaths[1] = kExit;
  on_start = [this](NodeId node) { ends_after(kMillisecond, node); };
  wait();
  EXPECT_GT(took, 20 * kSecond);
  EXPECT_EQ(starts, 3);
}

TEST_F(HealthWaitTest, ADeadNodeIsStartedAndMustLiveForTheBound) {
  hosts.deaths[1] = kExit;
  wait();
  EXPECT_THAT(down, IsEmpty());
  EXPECT_EQ(starts, 1);
  EXPECT_EQ(took, 11 * kSecond);
}

TEST_F(HealthWaitTest, ANodeMayNeedSeveralTries) {
  hosts.deaths[1] = kExit;
  on_start = [this](NodeId node) {
    if (starts < 3) ends_after(kMillisecond, node);
  };
  wait();
  EXPECT_THAT(down, IsEmpty());
  EXPECT_EQ(starts, 3);
}

TEST_F(HealthWaitTest, ANodeThatKeepsEndingIsDownThoughItIsReadyInBetween) {
  hosts.deaths[1] = kExit;
  on_start = [this](NodeId node) { ends_after(5 * kSecond, node); };
  wait();
  ASSERT_THAT(down, SizeIs(1));
  EXPECT_EQ(down[0].node, "n2");
  EXPECT_EQ(down[0].why, "");
  EXPECT_EQ(starts, 3);
}

TEST_F(HealthWaitTest, ATargetThatRestartsItsNodesHasLongerButNotForEver) {
  target.restarts = true;
  target.why_not_ready = [](NodeId, Time) { return ""; };
  hosts.deaths[1] = kExit;
  hosts.die_again = true;
  wait();
  EXPECT_THAT(down, SizeIs(1));
  EXPECT_GE(took, 60 * kSecond);
  EXPECT_LT(took, 62 * kSecond);
}

TEST_F(HealthWaitTest, ANodeThatRunsHasTheTimeOfAStartToBecomeReady) {
  target.why_not_ready = [](NodeId node, Time now) {
    return node == 2 || (node == 0 && now < 50 * kSecond) ? "refused" : "";
  };
  wait();
  ASSERT_THAT(down, SizeIs(1));
  EXPECT_EQ(down[0].node, "n3");
  EXPECT_EQ(down[0].why, "refused");
  EXPECT_EQ(took, 60 * kSecond);
}

TEST_F(HealthWaitTest, ANodeThatTheLastHealStartedMayEndAMomentLater) {
  watch.see(completion(invocation(Symbol::of("start"), "n3"), OpType::info));
  ends_after(kSecond, 2);
  hosts.die_again = true;
  wait();
  EXPECT_THAT(down, SizeIs(1));
}

TEST_F(HealthWaitTest, ANodeThatHasEndedBeforeIsWatchedLongerWhoeverStartsIt) {
  hosts.deaths[2] = kExit;
  watch.look_for_deaths();
  hosts.deaths[2] = "";
  watch.see(completion(invocation(Symbol::of("restore-disk"), "n3"), OpType::info));
  ends_after(4 * kSecond, 2);
  on_start = [this](NodeId node) { ends_after(4 * kSecond, node); };
  wait();
  EXPECT_THAT(down, SizeIs(1));
}

TEST_F(HealthWaitTest, AThirdTryThatGoesWellIsNotCutShort) {
  hosts.deaths[1] = kExit;
  on_start = [this](NodeId node) {
    if (starts < 3) ends_after(9 * kSecond, node);
  };
  wait();
  EXPECT_THAT(down, IsEmpty());
}

TEST_F(HealthWaitTest, BlamesNobodyIfItHasToStop) {
  target.why_not_ready = [](NodeId, Time) { return "refused"; };
  should_stop = [this] { return hosts.clock().now() >= 3 * kSecond; };
  wait();
  EXPECT_THAT(down, IsEmpty());
  EXPECT_EQ(took, 3 * kSecond);
}

// Returns for how many seconds the controller waits after it has healed the faults at second 30.
Time seconds_of_wait(const Story& story, const Schedule* schedule = nullptr) {
  const Time now = 30 * kSecond + 1;
  return (end_of_healing(story.history(), now, 10 * kSecond, schedule) - now) / kSecond;
}

TEST(BackOffWait, LastsAsLongAsALongCut) {
  const auto cut = [](Time from, Time to) {
    return Story().does(from * kSecond, "start-partition").does(to * kSecond, "stop-partition");
  };
  EXPECT_EQ(seconds_of_wait(cut(16, 30)), 14);
  EXPECT_EQ(seconds_of_wait(cut(4, 24)), 14) << "the back-off began before";
  EXPECT_EQ(seconds_of_wait(cut(26, 30)), 0) << "the bound has room for that";
  EXPECT_EQ(seconds_of_wait(cut(1, 12)), 0);
  Story gap = cut(17, 25).does(26 * kSecond, "start-partition");
  EXPECT_EQ(seconds_of_wait(gap.does(30 * kSecond, "stop-partition")), 12) << "TCP missed the gap";
  Story two = Story().does(10 * kSecond, "start-partition").does(27 * kSecond, "start-partition");
  EXPECT_EQ(seconds_of_wait(two.does(30 * kSecond, "stop-partition")), 20);
  EXPECT_EQ(seconds_of_wait(Story().does(0, "kill", "n1").does(30 * kSecond, "start", "n1")), 0);
  Op read = invocation(f::kRead);
  read.time = 31 * kSecond;
  const Schedule schedule{{}, ScheduledPhase{{read}}};
  EXPECT_EQ(seconds_of_wait(cut(16, 30), &schedule), 0) << "the schedule says when to go on";
  read.time = 43'900 * kMillisecond;
  const Schedule recorded{{}, ScheduledPhase{{read}}};
  EXPECT_EQ(seconds_of_wait(cut(16, 30), &recorded), 13) << "it was recorded with the wait";
}

TEST(BackOffWait, OutlastsEveryConnectionWheneverItLostItsFirstPacket) {
  constexpr Duration kTick = 100 * kMillisecond;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Rng rng(seed);
    Story story;
    Time now = 0;
    for (int i = 0; i < 8; ++i) {
      story.does(now += rng.between(1, 20) * kTick, "start-partition");
      story.does(now += rng.between(1, 50) * kTick, "stop-partition");
    }
    std::vector<FaultPeriod> cuts = fault_periods(story.history());
    for (FaultPeriod& cut : cuts) --cut.to;  // A story's ops take 1 ns, and cuts must end at ticks.
    const auto is_lost = [&](Time at) {
      return std::ranges::any_of(cuts,
                                 [at](const auto& cut) { return cut.from < at && at < cut.to; });
    };
    Time last = 0;
    for (Time first = 1; first < now; first += kTick) {
      for (Duration wait : {2 * kTick, 4 * kTick, kSecond}) {
        for (Time at = first; is_lost(at); wait *= 2) last = std::max(last, at += wait);
      }
    }
    EXPECT_GE(end_of_back_off(cuts, now), last) << "seed " << seed;
    EXPECT_LE(end_of_back_off(cuts, now), std::max(last + kTick, now + 5 * kSecond)) << seed;
  }
}

TEST(BackOffWait, FollowsOnlyThoseChangesOfMembersThatCutLinks) {
  const auto end_after = [](const char* f) {
    Story story = Story().does(kSecond, f).does(2 * kSecond, "restore-members");
    return end_of_back_off(fault_periods(story.history()), 3 * kSecond);
  };
  EXPECT_GT(end_after("cut-and-change"), kSecond);
  EXPECT_EQ(end_after("change-members"), 0);
}

}  // namespace
}  // namespace faultline::health_wait_test
