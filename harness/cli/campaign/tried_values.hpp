// Shows which values the seeds of a campaign have drawn (harness/plan/dimensions.hpp).
#pragma once

#include <vector>

#include "harness/search/campaign/campaign.hpp"

namespace faultline::cli {

// Prints a line for each dimension in which the runs differ.
void print_tried_values(const std::vector<RunRecord>& records);

}  // namespace faultline::cli
