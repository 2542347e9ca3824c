// Finds answers that may mean that nobody knows how an operation ended: an enqueue that returned
// "?", a cas with "success":false. Pure function.
#pragma once

#include <optional>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"

namespace faultline {

// The history as it is if nobody knows how these ended: of those that are said to have failed only
// what was seen all the same. Nothing if there are none.
std::optional<OtherReading> unclear_ends(const RecordedHistory& history, std::string_view model);

// Returns the reading in which a last line that was torn wrote the first value that was read and
// that nobody else wrote.
std::optional<OtherReading> torn_write(const RecordedHistory& history, std::string_view model);

}  // namespace faultline
