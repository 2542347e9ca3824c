#include "harness/environments/linux/processor_waits.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <ctime>
#include <optional>
#include <thread>
#include <vector>

namespace faultline::local {
namespace {

// Lets threads share one processor until they have worked for 250 ms in all. Returns how long they
// have waited for it, which is known only while they live.
std::optional<Duration> compete(int threads, ProcessorWaits& waits) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
  std::atomic<bool> ended = false;
  std::vector<std::jthread> all;
  for (int i = 0; i < threads; ++i) {
    all.emplace_back([&] {
      ::sched_setaffinity(0, sizeof one, &one);
      while (!ended) continue;
    });
  }
  for (const std::clock_t begin = std::clock(); std::clock() - begin < CLOCKS_PER_SEC / 4;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  const std::optional<Duration> waited = waits.take({::getpid()});
  ended = true;
  return waited;
}

TEST(ProcessorWaits, ThreadsThatShareAProcessorWaitForIt) {
  ProcessorWaits waits;
  if (!waits.take({::getpid()})) GTEST_SKIP() << "this kernel does not tell";
  const std::optional<Duration> waited = compete(3, waits);
  ASSERT_TRUE(waited.has_value());
  EXPECT_GT(*waited, 200 * kMillisecond) << "two of three at any time";
}

TEST(ProcessorWaits, AreNotKnownOfWhatIsNotThere) {
  EXPECT_FALSE(ProcessorWaits().take({1 << 30}).has_value());
  EXPECT_FALSE(ProcessorWaits().take({}).has_value());
}

}  // namespace
}  // namespace faultline::local
