// Writes a campaign as JUnit XML and as Markdown, for a CI system. Used on the main thread.
#pragma once

#include <string>
#include <vector>

#include "harness/search/records/campaign.hpp"

namespace faultline {

// A suite a cell, a case a run: so CI systems know each seed by its name from one build to the
// next. An invalid run is a failure, an unknown one an error, as are, in one case for each cell,
// runs that did not take place. A cell that was left out is a case that was skipped. `records`: as
// for print_failure().
std::string junit_of(const Campaign& campaign, const std::vector<RunRecord>& records);

// A table of the cells, and the first runs that failed, as Markdown. `records`: as above.
std::string markdown_of(const Campaign& campaign, const std::vector<RunRecord>& records);

}  // namespace faultline
