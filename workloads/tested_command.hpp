// The workload of `faultline run`: the command runs once, and must exit with status 0.
#pragma once

#include <memory>

#include "harness/core/pace.hpp"
#include "harness/core/workload.hpp"

namespace faultline {

// The evidence of a failure says what was slow in `pace`.
std::unique_ptr<Workload> make_tested_command(const Pace& pace);

}  // namespace faultline
