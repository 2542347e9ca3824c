// DividedTimes: a call whose time is in two members, the seconds and what is beyond them, as C has
// it in a timespec: "start_s":5,"start_ns":900000000. Either alone puts operations into a wrong
// order, or into none. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/core/time.hpp"

namespace faultline::formats {

class DividedTimes {
 public:
  // A member that was not used: the first whose name says that it is the time of a call, and what
  // it counts, may be the other part.
  void look_at(std::string_view name);
  const std::string& other_part() const { return name_; }  // or empty

  // Of an operation: what was used, and the other part.
  void see(std::int64_t call, std::int64_t other);

  // Is neither the whole time?
  bool are_divided() const;

 private:
  static constexpr std::array<Duration, 4> kUnits{1, kMicrosecond, kMillisecond, kSecond};

  std::string name_;
  Duration unit_ = 0;
  bool is_seen_ = false;
  bool may_be_parts_ = true;
  // Which units the call may count if both are the whole time.
  std::array<bool, kUnits.size()> fits_{true, true, true, true};
};

}  // namespace faultline::formats
