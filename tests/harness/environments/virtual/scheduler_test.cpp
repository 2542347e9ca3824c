// Time, alarms and the order of threads, without any program.
#include <gtest/gtest.h>

#include <filesystem>
#include <system_error>

#include "harness/environments/virtual/processes/scheduler.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

class SchedulerTest : public ::testing::Test {
 protected:
  SchedulerTest() { process.host = &host; }
  void pass(Duration duration) {
    world.advance(duration);
    while (world.run_next_due()) continue;
  }

  WorldClock clock{};
  World world{clock, Rng(1)};
  Alarms alarms{world};
  Scheduler scheduler{world, alarms};
  HostClock host_clock{0, 0, 1000, 0};
  Host host{.clock = &host_clock};
  Process process;
  Thread thread{scheduler, process, 1};
};

TEST_F(SchedulerTest, AnAlarmWaitsForAClockThatWasSetBack) {
  int rings = 0;
  alarms.set(host_clock, Dial::time_of_day, 10 * kSecond, [&] { ++rings; });
  alarms.step(host_clock, -5 * kSecond);
  pass(14 * kSecond);
  EXPECT_EQ(rings, 0);
  pass(kSecond);
  EXPECT_EQ(rings, 1);
}

TEST_F(SchedulerTest, AThreadIsWokenOnceAndOnlyFromItsPresentWait) {
  const std::uint64_t old = scheduler.sleep(thread, kNever);
  const std::uint64_t present = scheduler.sleep(thread, kNever);
  EXPECT_EQ(world.next_event(), kNever);
  thread.wake(old);
  EXPECT_TRUE(thread.asleep);
  thread.wake(present);
  thread.wake(present);
  EXPECT_TRUE(scheduler.next() == &thread && scheduler.next() == nullptr);
}

TEST_F(SchedulerTest, AProcessRunsWhenNoReasonToPauseIsLeft) {
  scheduler.add(thread);
  scheduler.pause(process, Pause::by_nemesis);
  scheduler.pause(process, Pause::by_signal);
  scheduler.resume(process, Pause::by_nemesis);
  EXPECT_TRUE(scheduler.next() == nullptr);
  scheduler.resume(process, Pause::by_signal);
  EXPECT_TRUE(scheduler.next() == &thread);
}

TEST_F(SchedulerTest, ATimelessThreadIsNotDrawnWithTheOthers) {
  process.is_timeless = true;
  scheduler.add(thread);
  EXPECT_TRUE(scheduler.next() == nullptr && scheduler.next_timeless() == &thread);
}

TEST_F(SchedulerTest, EachRoundDrawsFromItsOwnStream) {
  world.chance().next();
  world.advance(kSecond);
  EXPECT_EQ(world.chance().next(), world.chance_of_round("order").next());
}

TEST_F(SchedulerTest, QuietEventsRunAloneUpToTheFirstOtherOne) {
  std::string order;
  world.quietly_at(kSecond, [&] { order += 'a'; });
  world.at(2 * kSecond, [&] { order += 'B'; });
  world.quietly_at(3 * kSecond, [&] { order += 'c'; });
  world.run_quiet_due();
  EXPECT_EQ(order, "");
  world.advance(3 * kSecond);
  world.run_quiet_due();
  EXPECT_EQ(order, "a");
  pass(0);
  EXPECT_EQ(order, "aBc");
}

TEST(ClockFile, AnyUserMayMapItAndNoDescriptorStaysOpen) {
  const ScratchDirectory folder;
  const auto descriptors = [] {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
  };
  const auto before = descriptors();
  const ClockPages pages(folder / "clock", 1);
  EXPECT_EQ(descriptors(), before);
  EXPECT_EQ(static_cast<int>(std::filesystem::status(folder / "clock").permissions()), 0666);
  EXPECT_THROW(ClockPages(folder / "none/clock", 1), std::system_error);
}

}  // namespace
}  // namespace faultline::virtual_time
