// Reads the results.json of old runs, which has no findings. Pure.
#pragma once

#include "harness/store/json_value.hpp"

namespace faultline {

// Returns a finding for each check that failed, in the form of today's results.json. Its events are
// those that the check's text lists as "  line 7 ...". `results` must be an object.
Json findings_in_old_results(const Json& results);

}  // namespace faultline
