// Read-write locks that whoever has them to write may take again, as those of Java: to read, say,
// and go on as a reader. Pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"

namespace faultline {

// The history as if nobody knew whether a lock was taken again; nothing if none was.
std::optional<OtherReading> locks_taken_again(const RecordedHistory& history,
                                              std::string_view model);

}  // namespace faultline
