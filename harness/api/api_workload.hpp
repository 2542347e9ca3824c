// The workload `api`: clients send random calls, and the controller compares what the reads show.
#pragma once

#include <memory>

#include "harness/api/tested_api.hpp"
#include "harness/core/workload.hpp"

namespace faultline::api {

// `subset` draws the calls that this run has.
std::unique_ptr<Workload> make_api_workload(std::shared_ptr<const TestedApi> api, Rng subset);

}  // namespace faultline::api
