// Clients whose clocks differ by as much from beginning to end, as those of several machines do:
// what one reads seems to be written later then, or to be long gone. Pure function.
#pragma once

#include <optional>
#include <string_view>

#include "harness/import/judgement/other_readings.hpp"

namespace faultline {

// The history as it is by one clock. Nothing if those of the clients may be one, or if nothing that
// was read shows how far they are apart.
std::optional<OtherReading> clocks_apart(const RecordedHistory& history, std::string_view model);

}  // namespace faultline
