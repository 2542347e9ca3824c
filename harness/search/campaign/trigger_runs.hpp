// The part of a campaign that looks for the triggers of repeated failures. One thread.
#pragma once

#include "harness/search/engine/runner.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/search/sources/triggers.hpp"

namespace faultline {

// Tells the triggers about a run, which may be from the journal of a campaign that is resumed.
void show_to_triggers(const RunRecord& record, Triggers& triggers);

// If the triggers want one for this run, it makes the runs that find it, and notes the result in
// the record. No other run of the campaign begins meanwhile.
void add_trigger(const TrialOutcome& outcome, const Triggers& triggers, RunnerOptions options,
                 RunRecord& record);

}  // namespace faultline
