// Converts the times of calls and returns to nanoseconds, whatever they counted. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/import/records/records.hpp"
#include "harness/import/times/time_layout.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

// Reads the two times of one record after the other, as they are written. All that it is given
// must outlive it.
class TimesOfRecords {
 public:
  TimesOfRecords(const Records& records, const Schema& schema, const NamesOfTimes& names);

  bool next();
  // Returns whether the end says that the operation never returned. It must have both times.
  bool is_never() const { return !names_.is_duration && formats::is_never(*end, *call); }
  // Returns whether it is a read that returned a value.
  bool has_answer() const;

  std::string_view client;
  std::optional<ToldTime> call;
  std::optional<ToldTime> end;

 private:
  Records::Pass pass_;
  const Schema& schema_;
  const NamesOfTimes& names_;
  SeenFields fields_;
  StampReader stamps_;
  std::string_view f_;
  const Edn* answer_ = nullptr;
};

struct NanosecondTimes {
  std::optional<Time> called;
  std::optional<Time> ended;
  bool never_returned = false;  // its end says so; otherwise a missing end is not a time
  bool lasted_nothing = false;  // a duration of 0, which may say that it never returned
};

// Returns the times of each record; `sample` is a sample of them. Where a clock is too coarse to
// tell that one operation ended before another began, it is taken not to have.
std::vector<NanosecondTimes> in_nanoseconds(const Records& records, const Schema& schema,
                                            const Sample& sample, Duration unit_of_call,
                                            Duration unit_of_end);

}  // namespace faultline::formats
