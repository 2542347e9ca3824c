// doubtful_failures: ops of which a client said that they certainly did not happen, though they may
// have. A finding in such a run may be nobody's fault but the client's.
#pragma once

#include <string>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

// Returns a note if the clients are the user's, and the workload's checker would not have said
// invalid had such ops ended with info. Returns an empty text otherwise. `report` is that of the
// whole run.
std::string note_on_doubtful_failures(const CheckedRun& run, const Report& report);

}  // namespace faultline
