// The workload `api`: clients send random calls, and the controller compares what the reads show.
#pragma once

#include <memory>

#include "harness/api/tested_api.hpp"
#include "harness/core/result.hpp"
#include "harness/core/workload.hpp"

namespace faultline::api {

// `subset` draws the calls that this run has, and `avoided` has the names of --avoid. It is an
// error if one of those names a write or an argument that the API lacks. A run with a twin avoids
// the calls that are not linearizable, too.
Result<std::unique_ptr<Workload>> make_api_workload(const std::shared_ptr<const TestedApi>& api,
                                                    Rng subset,
                                                    const std::vector<std::string>& avoided,
                                                    bool has_twin = false);

}  // namespace faultline::api
