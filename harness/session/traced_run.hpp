// Gives a stored run of the simulator or of virtual time the trace that it lacks. One thread at a
// time.
#pragma once

#include "harness/core/op.hpp"
#include "harness/recordings/recorded_run.hpp"

namespace faultline {

// Does nothing if the run has a trace. Otherwise it repeats the run with a trace, checks that the
// history is the same, and keeps the trace in the run's directory. Throws UsageError if the run was
// in real time or goes differently now, and SystemError if it is interrupted.
void ensure_trace(const RecordedRun& recorded, const History& history);

}  // namespace faultline
