// The time that a log has in front of what was logged: 2026-05-02T10:00:01.25Z, [10:00:01,250],
// May 02 10:00:01, [  321.250000], 1777716001.25, ... One thread at a time.
#pragma once

#include <optional>
#include <string_view>

#include "harness/core/time.hpp"

namespace faultline {

class StampReader {
 public:
  // The last time in `text`, in nanoseconds since some moment that is the same for all stamps of
  // one kind. One that names no day, or no year, is taken for the one nearest to the last.
  std::optional<Time> last_in(std::string_view text);

  // Were stamps read that cannot be compared: some with a date, say, and some without?
  bool mixed() const { return mixed_; }

 private:
  enum class Kind { none, dated, yearless, clock, number };

  std::optional<Time> accept(Kind kind, Time time, Duration period);

  Kind kind_ = Kind::none;  // of all
  Time last_ = 0;
  bool mixed_ = false;
};

// A time that is written as a text: one of the above, and nothing else.
std::optional<Time> time_of_text(std::string_view text);

}  // namespace faultline
