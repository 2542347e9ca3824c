// ShrinkTime: divides the --for of `shrink`, which counts once the target is installed.
#pragma once

#include <algorithm>
#include <chrono>

#include "harness/core/time.hpp"

namespace faultline::cli {

class ShrinkTime {
 public:
  using SteadyClock = std::chrono::steady_clock;

  // There is no result without one run that fails and the last run. With `has_grace`, each of them
  // gets a few seconds even if the limit is shorter.
  ShrinkTime(Duration limit, bool has_grace)
      : limit_(limit), grace_(has_grace ? 10 * kSecond : 0) {}

  Duration spent() const { return (SteadyClock::now() - begin_) / std::chrono::nanoseconds(1); }
  SteadyClock::time_point end_of_steps() const { return at(limit_ / 100 * 90); }

  // A run from the start is slower than one from a checkpoint, and the last one must not be cut.
  void expect_last_run(Duration time) { last_run_ = 3 * time; }
  bool has_time_for_schedule() const { return spent() + 2 * last_run_ < limit_; }

  // The user has a test by now, and should not wait much longer for its schedule.
  void begin_after_steps() {
    constexpr Duration kMinTime = 20 * kSecond;
    after_steps_ = std::min(
        {limit_ / 100 * 97, limit_ - last_run_ / 2, spent() + std::max(kMinTime, spent() / 2)});
  }
  // Returns when the search for a schedule ends. The rest is for the last run, which begins at the
  // start, and for the regression test.
  Duration for_search(Duration longest_run = 0) const {
    if (after_steps_ > 0) return after_steps_;
    return limit_ - std::clamp(longest_run, limit_ / 4, limit_ / 2);
  }
  SteadyClock::time_point end_of_search() const {
    return at(std::max(for_search(), after_steps_ > 0 ? 0 : grace_));
  }

  SteadyClock::time_point end_of_last_run() const {
    return at(std::max(limit_, spent() + std::max(grace_, last_run_)));
  }
  SteadyClock::time_point end_of_retelling() const { return at(limit_ - (limit_ - spent()) / 5); }
  SteadyClock::time_point end() const { return at(limit_); }

 private:
  SteadyClock::time_point at(Duration time) const {
    return begin_ + std::chrono::nanoseconds(time);
  }

  const Duration limit_;
  const Duration grace_;
  const SteadyClock::time_point begin_ = SteadyClock::now();
  Duration last_run_ = 0;
  Duration after_steps_ = 0;  // the end of the search for a schedule, if there is a short test
};

}  // namespace faultline::cli
