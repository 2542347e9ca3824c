// The target of `faultline run`. It has no cluster: its only client runs the command, and finds out
// which tests have failed. The CommandEnd of a command that has passed has a text only if the
// command warned that it had no tests.
#pragma once

#include <memory>

#include "harness/core/target.hpp"
#include "harness/core/tested_command.hpp"

namespace faultline::command {

std::unique_ptr<Target> make_target(TestedCommand command, Duration time_limit);

}  // namespace faultline::command
