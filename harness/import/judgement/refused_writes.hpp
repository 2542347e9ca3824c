// Finds out what false means as the answer to a write: that nothing was there to replace, or that
// the write was refused. Pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"

namespace faultline {

// The history as it is if such writes were refused, so that nobody knows whether they happened.
// Nothing if there are none, or if the file shows that false is only what they return.
std::optional<OtherReading> refused_writes(const RecordedHistory& history, std::string_view model);

}  // namespace faultline
