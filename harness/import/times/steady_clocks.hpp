// steady_clocks: whether the steady clocks by which clients took their times are one. That of each
// machine counts from its own beginning, and tells no order between machines. Pure function.
#pragma once

#include <optional>

#include "harness/core/time.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

// How far they are apart, as the time of day shows, which is ahead of each by as much: or if it was
// set meanwhile, for all who went on. 0: they may be one. Nothing: it cannot be told. Both
// histories are of one file.
std::optional<Duration> steady_clocks_apart(const RecordedHistory& steady,
                                            const RecordedHistory& of_day);

}  // namespace faultline
