// The director of a timed run. Clients follow the workload until the time is up. The nemesis
// injects single faults, and between them it may take short walks (walk.hpp).
#pragma once

#include <memory>

#include "harness/run/director.hpp"

namespace faultline::scenario {

std::unique_ptr<Director> make_random_run(const DirectorSetup& setup);

}  // namespace faultline::scenario
