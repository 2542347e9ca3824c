// Finds answers of reads that are no values of the object, but may say how the reads ended:
// "TIMEOUT", or "?" where numbers were written. Pure function.
#pragma once

#include <optional>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"

namespace faultline {

// The history as it is if these reads returned nothing. Nothing if there are none, or if others
// returned something else that nobody had put in.
std::optional<OtherReading> told_errors(const RecordedHistory& history, std::string_view model);

}  // namespace faultline
