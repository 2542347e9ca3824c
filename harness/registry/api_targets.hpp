// Gives the workload `api` to a target that describes its API.
#pragma once

#include <functional>
#include <memory>

#include "harness/api/driver.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {

// `describe` is called only for runs with that workload.
TargetEntry with_api(
    TargetEntry entry,
    const std::function<std::shared_ptr<const folder::ApiDescription>()>& describe);

// The plan's target must have an API.
std::shared_ptr<const api::TestedApi> api_of(const TestPlan& plan);

// The target must have an API. The result refers to the last two arguments.
api::DriverSetup driver_setup(const TargetEntry& entry, const TestPlan& plan,
                              Environment& environment, Target& target);

}  // namespace faultline
