// Reads that returned nil where that says nothing (Jepsen's formats), although it may mean that
// nothing was there. Pure function.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

// Returns a note that names the first read of nil that missed a write, if nil means that there was
// nothing. Empty if there is none. `begins_with_value`: the object held something from the
// beginning. `must_be_new`: a read that misses a write that had ended is wrong in any case.
std::string note_on_nil_reads(const RecordedHistory& history, bool begins_with_value,
                              bool must_be_new = true);

// Returns the reading in which a read of nil found nothing, if it was only guessed that Jepsen
// recorded the history, and if such a read began after its object had a value.
std::optional<OtherReading> nil_as_absence(const RecordedHistory& history, std::string_view model);

}  // namespace faultline
