// How operations lie in time, told from a sample of them: what their two times may count shows in
// that no client does everything at once. Plain values and pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/time.hpp"
#include "harness/import/times/time_literal.hpp"

namespace faultline::formats {

inline constexpr std::array kUnitsOfTimes{Duration{1}, kMicrosecond, kMillisecond, kSecond};

// What the two times are called, and what their names say that they count.
struct NamesOfTimes {
  std::string call;
  std::string end;
  bool is_duration = false;
  bool is_from_end = false;  // `call` is when it ended, and `end` how long it had taken
  std::optional<Duration> unit_of_call;
  std::optional<Duration> unit_of_end;
  bool are_units_given = false;  // by the user, so that nothing overrules them
};

struct Sample {
  struct Operation {
    std::string client;  // empty if the file does not say who it was
    ToldTime call;
    ToldTime end;
  };
  NamesOfTimes names;
  std::vector<Operation> operations;  // that returned
  bool tells_ends = false;            // by something else than their times
};

// What a column of times shows of itself.
struct Column {
  std::optional<Duration> unit;  // as its values show
  bool is_told = false;          // each value names its unit, or is a date
  bool has_fraction = false;
  bool has_zone = false;
  bool is_dated = false;
  bool varies = false;
  int places = 0;  // behind the decimal point, at most
};

Column column_of(const Sample& sample, ToldTime Sample::Operation::*time);

// How operations would lie if the times counted these units.
struct Layout {
  std::size_t pairs = 0;     // of what a client did, one behind the other
  std::size_t overlaps = 0;  // of those
  std::size_t unclear = 0;   // and those that may only seem to overlap, as their clock is coarse
  std::size_t reversed = 0;  // that end before they begin
  bool are_all_open = false;
  double busy = 0;   // the part of the time in which something is done, for each client
  double share = 0;  // of the time until operations ended, that in which they were under way

  // Where nobody says who did what, only calls that go with their returns show anything.
  bool fits() const {
    constexpr double kLittle = 0.1;
    return overlaps == 0 && reversed == 0 && (pairs > 0 || share < kLittle);
  }
  // Nobody works so.
  bool is_absurd(std::size_t operations) const {
    constexpr std::size_t kFew = 3;
    return 2 * overlaps > pairs || 2 * reversed > operations ||
           (pairs == 0 && operations > kFew && are_all_open);
  }
};

// Does a duration of 0 say that an operation never returned? By the clock all others took far
// longer than the least that it can tell.
bool is_zero_never(const Sample& sample, Duration unit_of_duration);

Layout layout_of(const Sample& sample, Duration unit_of_call, Duration unit_of_end);

}  // namespace faultline::formats
