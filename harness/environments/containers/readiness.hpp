// What this machine has for --env containers. Only looks.
#pragma once

#include "harness/environments/linux/finding.hpp"

namespace faultline::containers {

local::Finding look_at_containers();

}  // namespace faultline::containers
