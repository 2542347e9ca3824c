// resident_bytes: how much memory the process holds, for searches that have a limit. Any thread.
#pragma once

#include <cstddef>

namespace faultline {

// Returns 0 if the system does not tell.
std::size_t resident_bytes();

// Returns how much a search may use if the whole process must stay within `limit`. A small process
// leaves it all of that, and one that is beyond the limit already leaves it a sixteenth.
std::size_t memory_left(std::size_t limit);

}  // namespace faultline
