// A workload of test commands (harness/core/test_commands.hpp): drivers and `anytime_` commands run
// under faults, and one `eventually_` or `finally_` command when all is healed. The target runs the
// `first_` command as it starts. A run is invalid if a command ends with a status other than 0.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/workload.hpp"

namespace faultline {

struct CommandsOptions {
  std::string name;  // which is also that of its object
  std::vector<Symbol> functions;
  int concurrency = 1;
  Duration last_phase = 0;  // after so long the controller begins no more final operations
  std::uint64_t seed = 0;   // of the run; consecutive seeds take turns with the last commands
};

// `rng` decides whether one singleton driver runs, or the other drivers.
std::unique_ptr<Workload> make_commands_workload(CommandsOptions options, Rng rng);

}  // namespace faultline
