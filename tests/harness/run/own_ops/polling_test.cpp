#include "harness/run/own_ops/polling.hpp"

#include <gmock/gmock.h>

#include "tests/nemeses/recording.hpp"

namespace faultline::polling_test {
namespace {

using testing::ElementsAre;

// Waits for 10 s with rests of 4 s, and notes the second of each look.
struct Poll : testing::Test {
  Poll() { environment.skips_waits = true; }

  Task<bool> look() {
    looks.push_back((environment.clock().now() - begin) / kSecond);
    co_return looks.size() == enough;
  }
  Task<> wait(bool looks_late) {
    begin = environment.clock().now();
    const PollTimes times{begin + 10 * kSecond, rest_for(4 * kSecond), looks_late};
    const std::function<Task<bool>()> each = [this] { return look(); };
    has_ended = co_await poll_until(environment.clock(), times, each);
  }

  RecordingEnvironment environment{1};
  Time begin = 0;
  std::size_t enough = 99;
  std::vector<Time> looks;
  bool has_ended = false;
};

TEST_F(Poll, MayEndAtTheLookAfterItsDeadline) {
  enough = 4;
  environment.run(wait(true));
  EXPECT_THAT(looks, ElementsAre(0, 4, 8, 12));
  EXPECT_TRUE(has_ended);
}

TEST_F(Poll, MayGiveUpWithoutThatLook) {
  environment.run(wait(false));
  EXPECT_THAT(looks, ElementsAre(0, 4, 8));
  EXPECT_FALSE(has_ended);
}

}  // namespace
}  // namespace faultline::polling_test
