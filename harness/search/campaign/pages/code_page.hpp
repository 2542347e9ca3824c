// Gathers what the page of a campaign shows of the code that has run. harness/report/page/code.js
// draws it.
#pragma once

#include <vector>

#include "harness/coverage/coverage_report.hpp"
#include "harness/json/json_value.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

// It reads the sources that the report has found, up to a few megabytes of them.
Json code_json(const coverage::CoverageReport& report, const std::vector<RunRecord>& records);

}  // namespace faultline
