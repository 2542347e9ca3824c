// run_program: a program of this machine, run to its end. Blocks; any thread.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::local {

struct ProgramRun {
  int code = 0;        // its exit code
  std::string output;  // both of its streams
};

// argv[0] is looked up as find_program() does. Its output goes to a file meanwhile, not to a pipe:
// so should we be killed, it is not, unless it `dies_with_us`. Error: it cannot be started, or took
// longer than `limit`. With a limit it is in a process group of its own, and whatever is left of
// that in the end is killed.
Result<ProgramRun> run_program(const std::vector<std::string>& argv,
                               std::optional<std::chrono::milliseconds> limit = {},
                               bool dies_with_us = false);

}  // namespace faultline::local
