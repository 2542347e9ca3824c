// Operations whose two times are not told alike: when it was called and how long it took, or the
// call in seconds and the return in milliseconds. They are read as if both were in nanoseconds.
// Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/import/times/nanosecond_times.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

// The roles of the two fields that hold the times of an operation: the moment, and its end or how
// long it took.
struct RolesOfTimes {
  Role moment;
  Role other;
};
RolesOfTimes roles_of_times(const Schema& schema);

struct ConvertedTimes {
  std::vector<NanosecondTimes> records;  // one for each
  std::vector<Duration> units;           // as in Schema
  bool is_from_end = false;              // the moment is the end of an operation
  std::string note;
};

// Returns the times of all records, or nullopt if they are alike, or if no operation
// has two. The error names both fields if their units cannot be told.
Result<std::optional<ConvertedTimes>> converted_times(const Records& records, const Schema& schema);

}  // namespace faultline::formats
