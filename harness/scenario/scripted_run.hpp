// The director of a run whose plan has a scenario.
#pragma once

#include <memory>

#include "harness/run/director.hpp"

namespace faultline::scenario {

// Throws UsageError if the plan's scenario cannot be read.
std::unique_ptr<Director> make_scripted_run(const DirectorSetup& setup);

}  // namespace faultline::scenario
