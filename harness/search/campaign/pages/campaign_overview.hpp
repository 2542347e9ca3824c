// CampaignOverview: says in the user's terms what a campaign has tested, what it has not, and what
// to do next. The terminal and the page both show it. Pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/coverage/source_coverage.hpp"
#include "harness/search/campaign/campaign_summary.hpp"

namespace faultline {

struct CampaignOverview {
  // Each has a short heading and one line of printable text.
  using Facts = std::vector<std::pair<std::string, std::string>>;

  std::string system;  // It is empty in the simulator.
  Facts tested;
  Facts untested;
  std::string next;  // This is the one step that would add most to that.
};

CampaignOverview overview_of(const Campaign& campaign, const std::vector<RunRecord>& records,
                             const CampaignSummary& summary, const coverage::SourceCoverage& code);

// Returns whether the campaign ends at an invalid run that it has had.
bool would_stop(const Campaign& campaign, const RunCounts& total);

// Returns "call:purge in 31 runs, lost-writes in 4", or an empty text.
std::string avoided_in(const std::vector<RunRecord>& records);

}  // namespace faultline
