// Makes the record that a campaign keeps of a run.
#pragma once

#include <functional>

#include "harness/search/engine/trial.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

// Returns what the run itself has shown. Its source adds how it can be repeated.
RunRecord record_of(const Campaign& campaign, const FinishedTrial& finished);

// A source gives each of its records to this function, which writes it to the journal.
using KeepRecord = std::function<void(const FinishedTrial& finished, RunRecord record)>;

}  // namespace faultline
