#include "harness/core/tools/deadline_watch.hpp"

#include <gmock/gmock.h>

#include <boost/asio/io_context.hpp>
#include <list>
#include <thread>
#include <vector>

#include "harness/core/tools/real_clock.hpp"

namespace faultline::deadline_watch_test {

using std::chrono::milliseconds;

class DeadlineWatchTest : public testing::Test {
 protected:
  void watch(int number, milliseconds after) {
    watches.emplace_back(loop.get_executor(), begin + after,
                         [this, number] { order.push_back(number); });
  }

  asio::io_context loop;
  const DeadlineWatch::Deadline begin = std::chrono::steady_clock::now();
  std::list<DeadlineWatch> watches;
  std::vector<int> order;
};

TEST_F(DeadlineWatchTest, ThoseOfOneMomentRingInTheirOrder) {
  for (int number = 1; number <= 6; ++number) watch(number, milliseconds(5));
  watch(0, milliseconds(1));
  loop.run();
  EXPECT_THAT(order, testing::ElementsAre(0, 1, 2, 3, 4, 5, 6));
}

TEST_F(DeadlineWatchTest, OneThatIsGoneNeitherRingsNorKeepsTheLoop) {
  watch(1, milliseconds(1));
  watch(2, milliseconds(2));
  watches.pop_front();
  loop.run();
  watch(3, milliseconds(3'600'000));
  watches.clear();
  loop.restart();
  loop.run();
  EXPECT_THAT(order, testing::ElementsAre(2));
}

TEST_F(DeadlineWatchTest, ItComesBeforeTheClock) {
  RealClock clock(loop);
  clock.call_at(0, [this] { order.push_back(2); });
  watch(1, milliseconds(2));
  std::this_thread::sleep_for(milliseconds(3));
  loop.run();
  EXPECT_THAT(order, testing::ElementsAre(1, 2));
}

}  // namespace faultline::deadline_watch_test
