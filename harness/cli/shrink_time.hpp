// ShrinkTime: divides the --for of `shrink`, which counts once the target is installed.
#pragma once

#include <algorithm>
#include <chrono>

#include "harness/core/time.hpp"

namespace faultline::cli {

class ShrinkTime {
 public:
  using SteadyClock = std::chrono::steady_clock;

  explicit ShrinkTime(Duration limit) : limit_(limit) {}

  Duration spent() const { return (SteadyClock::now() - begin_) / std::chrono::nanoseconds(1); }
  // The rest is for the last run, which begins at the start, and for the regression test.
  Duration for_search(Duration longest_run = 0) const {
    return limit_ - std::clamp(longest_run, limit_ / 4, limit_ / 2);
  }

  // There is no result without one run that fails and the last run. Each of them gets a few seconds
  // even if the limit is shorter.
  SteadyClock::time_point end_of_search() const { return at(std::max(for_search(), kGrace)); }
  SteadyClock::time_point end_of_last_run() const { return at(std::max(limit_, spent() + kGrace)); }
  SteadyClock::time_point end() const { return at(limit_); }

 private:
  static constexpr Duration kGrace = 10 * kSecond;

  SteadyClock::time_point at(Duration time) const {
    return begin_ + std::chrono::nanoseconds(time);
  }

  const Duration limit_;
  const SteadyClock::time_point begin_ = SteadyClock::now();
};

}  // namespace faultline::cli
