// Describes the failures, the faults and the verdict of a campaign in a line each. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/search/campaign/campaign_summary.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

inline constexpr std::size_t kMostRanges = 20;  // of seeds that are shown

// Returns why a run failed: "key 3: a read returned 9; ...", "p99 < 200ms: 312.0 ms".
std::string failure_text(const RunRecord& record);
// Returns how many faults of each kind the runs had: "kill 31, partition 0".
std::string faults_text(const RunCounts& counts);

// Returns the command that plays a short test.
std::string command_of(const ShortTest& test);
// Returns the steps of a short test, if it is a scenario, and the story of its shortest run.
std::string steps_and_story(const ShortTest& test);

// "3 of 1000 runs"
std::string reason_of(const CampaignSummary& summary);
// "INVALID: 3 of 1000 runs; 12 more were planned"
std::string conclusion(const CampaignSummary& summary);

}  // namespace faultline
