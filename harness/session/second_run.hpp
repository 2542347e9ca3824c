// Runs a test in virtual time for a second time, to get the trace of its messages. A trace is large
// and slows a run down, so only few runs get one. One thread at a time.
#pragma once

#include "harness/session/single_run.hpp"

namespace faultline {

// Moves the new trace into `run` if the history is the same. `schedule` may be null. Throws
// UsageError if the run goes differently now, and SystemError if it is interrupted.
void repeat_with_trace(const RunDirectory& run, TestPlan plan, const Schedule* schedule,
                       const RunStart& start = {}, bool was_cut_short = false);

// Adds the trace to an invalid run that has just ended, and writes its report again. It does
// nothing if the run is long, cannot be repeated, or has secrets, which its messages would show.
// FAULTLINE_NO_MESSAGES turns it off, too. The report then offers `diagram`.
void add_messages_to_report(const StoredRun& done, const TestPlan& plan);

}  // namespace faultline
