#include "harness/import/times/divided_times.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>

#include "harness/import/schema/time_names.hpp"

namespace faultline::formats {

void DividedTimes::look_at(std::string_view name) {
  const TimeName time = time_name(name);
  if (!name_.empty() || time.role != TimeRole::call || !time.unit) return;
  name_ = name;
  unit_ = *time.unit;
}

void DividedTimes::see(std::int64_t call, std::int64_t other) {
  is_seen_ = true;
  const bool is_of_seconds = unit_ == kSecond;
  const std::int64_t beyond_seconds = is_of_seconds ? call : other;
  const std::int64_t end = is_of_seconds ? kSecond : kSecond / unit_;
  may_be_parts_ = may_be_parts_ && beyond_seconds >= 0 && beyond_seconds < end;
  for (std::size_t i = 0; i < kUnits.size(); ++i) {
    const double apart = std::abs(static_cast<double>(call) * static_cast<double>(kUnits[i]) -
                                  static_cast<double>(other) * static_cast<double>(unit_));
    // What is used must not be the coarser one.
    fits_[i] = fits_[i] && kUnits[i] <= unit_ && apart < static_cast<double>(unit_);
  }
}

bool DividedTimes::are_divided() const {
  return is_seen_ && may_be_parts_ && std::ranges::count(fits_, true) == 0;
}

}  // namespace faultline::formats
