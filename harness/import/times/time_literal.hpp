// ToldTime: one time of an operation, or how long it took, as exactly as it is written: 1250,
// 0.00125, "1.25ms", "PT0.00125S", {"secs": 0, "nanos": 1250000}, "2026-05-02T10:00:01.25Z". Pure
// functions, but for the reader of dates.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/core/time.hpp"
#include "harness/import/formats/edn.hpp"
#include "harness/import/times/time_stamp.hpp"

namespace faultline::formats {

struct ToldTime {
  enum class Kind : std::uint8_t { whole, fraction, dated, timed };

  Kind kind = Kind::whole;
  std::int64_t units = 0;       // nanoseconds, if it is a date or names its unit
  std::int64_t billionths = 0;  // of a unit, besides
  int places = 0;               // behind the decimal point
  Duration step = 1;            // of its clock, as it is written, if it is a date or names its unit
  bool has_zone = false;        // of a date

  bool has_unit() const { return kind == Kind::dated || kind == Kind::timed; }
  // Between it and the next one that could have been written, at least 1 ns.
  Duration step_in(Duration unit) const;
  // Nothing: it is too long for that.
  std::optional<Time> in_nanoseconds(Duration unit) const;
};

// Both return nullopt if the value is none.
std::optional<ToldTime> told_time(const Edn& value, StampReader& stamps);
std::optional<ToldTime> told_duration(const Edn& value);

// Whether that end says that the operation which was called then never returned.
bool is_never(const ToldTime& end, const ToldTime& call);

}  // namespace faultline::formats
