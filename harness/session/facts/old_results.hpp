// Reads the results.json of old runs, whose checks have no findings. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace faultline {

// Returns the events that the text of a check lists as "  line 7 ...", as positions in the history.
std::vector<std::size_t> events_in_old_text(const std::string& text);

}  // namespace faultline
