#include "harness/scenario/random/fault_timing.hpp"

#include <gtest/gtest.h>

namespace faultline {
namespace {

constexpr int kDraws = 20'000;

struct Shares {
  double long_ones = 0;  // that outlast an election, a lease or a session
  double at_once = 0;    // within 10 ms
  double soon = 0;       // later, and within 200 ms
};

Shares shares_after(Aftermath aftermath) {
  Rng rng(5);
  Shares shares;
  for (int i = 0; i < kDraws; ++i) {
    const std::optional<Duration> gap = draw_unusual_gap(rng, kSecond, aftermath);
    if (!gap) continue;
    EXPECT_TRUE(*gap <= 200 * kMillisecond || (*gap >= 2 * kSecond && *gap <= 6 * kSecond)) << *gap;
    double& share = *gap > kSecond             ? shares.long_ones
                    : *gap > 10 * kMillisecond ? shares.soon
                                               : shares.at_once;
    share += 1.0 / kDraws;
  }
  return shares;
}

TEST(FaultTiming, MostFaultsLastForSeconds) {
  const Shares broken = shares_after(Aftermath::broken);
  EXPECT_NEAR(broken.long_ones, 0.67, 0.02);
  EXPECT_GT(broken.at_once, 0.03);
  EXPECT_EQ(shares_after(Aftermath::healthy).long_ones, 0) << "nothing would happen";
}

TEST(FaultTiming, TwoThirdsOfWhatIsSoonOverAreFollowedSoonOrAtOnce) {
  const Shares passing = shares_after(Aftermath::passing);
  EXPECT_NEAR(passing.at_once, 0.33, 0.02);
  EXPECT_NEAR(passing.soon, 0.33, 0.02);
  EXPECT_LT(shares_after(Aftermath::healthy).at_once, 0.2);
  EXPECT_EQ(shares_after(Aftermath::healthy).soon, 0);
}

TEST(FaultTiming, OtherGapsHaveTheMeanThatIsAskedFor) {
  Rng rng(5);
  double sum = 0;
  for (int i = 0; i < kDraws; ++i) sum += to_seconds(draw_gap(rng, kSecond));
  EXPECT_NEAR(sum / kDraws, 1, 0.05);
}

}  // namespace
}  // namespace faultline
