// Standard output, which may be a full disk or a closed pipe.
#pragma once

namespace faultline {

// Writes out what was printed so far. Throws SystemError if standard output cannot take it.
void flush_output();

}  // namespace faultline
