#include "harness/scenario/random/fault_timing.hpp"

#include <algorithm>

namespace faultline {
namespace {

constexpr Duration kAtOnce = 10 * kMillisecond;
constexpr Duration kSoon = 200 * kMillisecond;

}  // namespace

Duration draw_gap(Rng& rng, Duration mean) {
  if (rng.chance(1, 2)) return rng.between(1, std::max<Duration>(1, mean / 5));
  return rng.between(
      1, std::max<Duration>(1, mean * 19 / 5));  // so that the mean of both together is `mean`
}

std::optional<Duration> draw_unusual_gap(Rng& rng, Duration mean, Aftermath aftermath) {
  if (aftermath == Aftermath::broken && rng.chance(2, 3)) return rng.between(2 * mean, 6 * mean);
  if (aftermath == Aftermath::passing && rng.chance(1, 3)) return rng.between(kAtOnce, kSoon);
  const bool comes_at_once = rng.chance(1, aftermath == Aftermath::passing ? 2 : 8);
  return comes_at_once ? std::optional(rng.between(1, kAtOnce)) : std::nullopt;
}

}  // namespace faultline
