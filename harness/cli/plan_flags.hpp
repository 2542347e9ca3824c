// Adds the options of a plan (harness/plan/options.hpp) to a command.
#pragma once

#include <string>

#include "harness/cli/command.hpp"
#include "harness/planning/plan_options.hpp"

namespace faultline::cli {

// The command keeps pointers into `options`, which may be copied once they are read, and not moved.
void add_plan_options(PlanOptions& options, Command& command);

// Returns the plan that `faultline test ...` runs, the reverse of repeat_arguments(). Throws
// UsageError.
TestPlan plan_of(const std::string& arguments);

// Adds --images, which says where this machine has the images of runs in virtual time.
void add_images_option(Command& command, const char* group = nullptr);

}  // namespace faultline::cli
