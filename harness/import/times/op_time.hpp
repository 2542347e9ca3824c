// OpTimes: the times of ops as people write them: nanoseconds, seconds with a fraction, or the
// texts of time_stamp.hpp. Only their order has to be right. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"
#include "harness/import/formats/edn.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

// Whoever counts from 1970 on is between these, 2014 and 2049.
inline constexpr std::int64_t kFirstSecond = 1'400'000'000;
inline constexpr std::int64_t kLastSecond = 2'500'000'000;

// What the numbers count.
struct TimeUnits {
  // Fractions: seconds, or less if as such they would not fit (1930866240000.25).
  Duration of_fractions = kSecond;
  // Whole numbers among them lack their fraction (2 beside 2.5); else they are nanoseconds.
  bool whole_are_fractions = false;
  // All numbers count `of_fractions`, because the user or the names of the fields say so.
  enum class Stated : std::uint8_t { no, by_name, by_user } stated = Stated::no;

  bool operator==(const TimeUnits&) const = default;
};

// Returns the unit that the schema states, by an option or by the names of its times: start_ms.
TimeUnits stated_units(const Schema& schema);

class OpTimes {
 public:
  explicit OpTimes(TimeUnits units = {}) : units_(units) {}

  // An integer counts nanoseconds, and a fraction seconds. Returns false if it is no time.
  bool take(const Edn& time, Time& out) {
    const auto number = time.kind == Edn::Kind::number ? time.integer() : std::nullopt;
    if (number) out = whole(*number);
    return number || ((time.is_text() || time.is_number()) && text(time.spelling(), out));
  }

  // Those that fit all that was read. If they are others than it was read with, all has to be read
  // again with them. Error: none do, since the times are not written in one way.
  Result<TimeUnits> fitting_units() const;
  TimeUnits units() const { return units_; }
  // None do, for all have a comma that may be one of thousands: whatever else is wrong may come of
  // that.
  bool are_commas_unclear() const { return has_commas_ && !are_commas_decimal_; }

  // Notes the unit in the schema of the history. Times that can only be seconds, milliseconds or
  // microseconds since 1970 become nanoseconds since the first one: they have that size, and as
  // nanoseconds some operation, or all, would have taken less than it can.
  void finish(RecordedHistory& history) const;

 private:
  Time whole(std::int64_t number);
  Time fraction(double number);
  bool text(std::string_view text, Time& out);
  Time in_nanoseconds(double number) const;
  void see_epoch(double number, unsigned shift);
  bool units_differ() const;
  std::optional<double> with_comma(std::string_view text);

  TimeUnits units_;
  double greatest_whole_ = -1;
  double greatest_fraction_ = -1;
  unsigned since_1970_ = 0;  // in which units some seem to count from then on: bits
  bool has_texts_ = false;
  bool has_commas_ = false;          // in numbers: decimal ones,
  bool are_commas_decimal_ = false;  // as some show
  StampReader stamps_;
};

}  // namespace faultline::formats
