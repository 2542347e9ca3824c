// The versions of a run whose nodes are running containers. The function blocks.
#pragma once

#include <span>
#include <string>

#include "harness/core/result.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// Checks that the plan's containers can be copied, and that the images, one for each version of the
// plan, are there and differ from their neighbours. An empty name stands for the containers' own.
// Returns the names with their ids: "kv:1 (5d0da3dc9764), ...".
Result<std::string> prepare_images(const TestPlan& plan, std::span<const std::string> images);

}  // namespace faultline
