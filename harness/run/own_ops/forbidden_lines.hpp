// The operation kForbidLine (harness/core/scenario_op.hpp). It notes how long the logs are, so that
// the later lines can be searched at the end of the run.
#pragma once

#include "harness/core/environment.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// Adds the operation's row and its hooks. The environment must outlive the table.
void add_forbidden_lines(OwnOps& ops, Environment& environment);

}  // namespace faultline
