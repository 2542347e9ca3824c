// Shows which values the seeds of a campaign have drawn (harness/plan/draw.hpp).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/records/campaign.hpp"

namespace faultline {

// Returns "3 (12), 5 (8)" for each option: its values and their runs. It is empty if none varied.
std::map<std::string, std::string> tried_values(const std::vector<RunRecord>& records);

}  // namespace faultline
