#include "harness/core/tools/real_clock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <optional>
#include <stdexcept>
#include <vector>

namespace faultline {
namespace {

using testing::ElementsAre;

class RealClockTest : public testing::Test {
 protected:
  std::function<void()> note(int n) {
    return [this, n] { order.push_back(n); };
  }

  asio::io_context loop;
  RealClock clock{loop};
  std::vector<int> order;
};

TEST_F(RealClockTest, GoesForward) {
  const Time before = clock.now();
  EXPECT_GE(before, 0);
  EXPECT_LT(before, 60 * kSecond);
  EXPECT_GE(clock.now(), before);
}

// A time in the past counts as now, so the test begins again if it was stalled while it asked.
TEST_F(RealClockTest, CallsInOrderOfTimeThenOfAsking) {
  bool asked_in_time = false;
  for (Duration step = 10 * kMillisecond; !asked_in_time; step *= 2) {
    order.clear();
    const Time base = clock.now();
    clock.call_at(base + 2 * step, note(4));
    clock.call_at(base + step, note(2));
    clock.call_at(base + step, note(3));
    clock.call_at(base - kSecond, note(1));
    clock.call_at(base + 2 * step, note(5));
    asked_in_time = clock.now() < base + step;
    loop.restart();
    loop.run();
    EXPECT_GE(clock.now(), base + 2 * step);
  }
  EXPECT_THAT(order, ElementsAre(1, 2, 3, 4, 5));
}

TEST_F(RealClockTest, NeverCallsTooEarly) {
  std::vector<Duration> late;
  for (int i = 0; i < 20; ++i) {
    const Time when = clock.now() + i * kMillisecond / 3;
    clock.call_at(when, [this, when, &late] { late.push_back(clock.now() - when); });
  }
  loop.run();
  ASSERT_EQ(late.size(), 20U);
  for (const Duration d : late) EXPECT_GE(d, 0);
}

TEST_F(RealClockTest, CallbacksMayAskForMore) {
  int left = 1000;
  std::function<void()> again = [&] {
    if (--left > 0) clock.call_at(0, again);
  };
  clock.call_at(0, again);
  clock.call_at(clock.now(), note(1));
  loop.run();
  EXPECT_EQ(left, 0);
  EXPECT_THAT(order, ElementsAre(1));
}

TEST_F(RealClockTest, OneThatIsAlwaysDueDoesNotHoldUpTheLoop) {
  bool stop = false;
  std::function<void()> again = [&] {
    if (!stop) clock.call_at(0, again);
  };
  clock.call_at(0, again);
  clock.call_at(clock.now() + kMillisecond, [&] { stop = true; });
  loop.run();
  EXPECT_TRUE(stop);
}

TEST_F(RealClockTest, OneThatThrowsDoesNotStopTheOthers) {
  clock.call_at(0, [] { throw std::runtime_error("oops"); });
  clock.call_at(1, note(1));
  EXPECT_THROW(loop.run(), std::runtime_error);
  loop.run();
  EXPECT_THAT(order, ElementsAre(1));
}

TEST(RealClock, MayGoBeforeWhatItPromised) {
  asio::io_context loop;
  bool called = false;
  std::optional<RealClock> clock(std::in_place, loop);
  clock->call_at(0, [&] { called = true; });
  clock->call_at(kNever, [&] { called = true; });
  clock.reset();
  loop.run();
  EXPECT_FALSE(called);
}

}  // namespace
}  // namespace faultline
