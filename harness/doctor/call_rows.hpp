// The rows of `doctor` that say which calls of an API have succeeded. A pure function.
#pragma once

#include <vector>

#include "harness/api/tested_api.hpp"
#include "harness/doctor/api_trial.hpp"

namespace faultline::doctor {

std::vector<local::Finding> rows_of_calls(const api::TestedApi& api, const History& history,
                                          bool has_ended_early);

}  // namespace faultline::doctor
