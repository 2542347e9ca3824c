// Prints how a campaign or a sweep has ended. Used on the main thread.
#pragma once

#include "harness/cli/campaign/campaign_report.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/pages/campaign_page.hpp"

namespace faultline::cli {

// Prints one screen: the system, each distinct failure with its command, what was tested and what
// was not, and the next step. The page has the rest.
void print_screen(const CampaignState& state, const CampaignSummary& summary);

// Prints all tables instead, for --verbose and for a sweep.
void print_details(const CampaignState& state, const CampaignSummary& summary);

// Prints how the search has steered, and what it has cost.
void print_effort(CampaignRunner& runs, const CampaignSetup& setup, const CampaignSummary& summary,
                  Runner& runner, const CampaignProgress& progress);

}  // namespace faultline::cli
