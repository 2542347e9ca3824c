// Turns the options of a campaign into what its runner needs.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/cli/campaign/campaign_options.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/plans/campaign_cells.hpp"

namespace faultline::cli {

// Returns the first plan of each cell.
std::vector<TestPlan> plans_of(const Cells& cells, std::uint64_t seed);

// Throws UsageError.
CampaignSetup setup_of(const CampaignOptions& options, const Cells& cells, std::uint64_t seed);

}  // namespace faultline::cli
