// LogTimes: the times that a log has before its lines, as the times of ops that have none of their
// own, and the order that they give. One thread.
#pragma once

#include <limits>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline {

class LogTimes {
 public:
  // The time of the next op, by what is before it on its line; without any, that of the op before.
  // Until finish() it counts from anywhere.
  Time next(std::string_view before) {
    if (const auto stamp = stamps_.last_in(before)) last_ = *stamp;
    return last_;
  }

  bool has_times() const { return last_ != kNone; }

  // When all ops have such times: lets them count from the first, and puts the ops in their order.
  // If stamps cannot be compared, no op has a time. Error: see EventOrder.
  Result<void> finish(const Source& source, RecordedHistory& history) const;

 private:
  static constexpr Time kNone = std::numeric_limits<Time>::min();

  StampReader stamps_;
  Time last_ = kNone;
};

}  // namespace faultline
